import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

/** Runs a program that imports the exit hook functions, and returns its output and exit code. */
async function run(program: string): Promise<{ stdout: string; stderr: string; code: number | null }> {
  return runCode(`import { addExitHook, removeExitHook } from '$src/handles/exit-hook.ts'
    const ending = (name) => ({ end: () => console.log(name) })
    ${program}`)
}

describe('the exit hook', () => {
  it('runs the registered hooks in reverse order', async () => {
    const { stdout, code } = await run("addExitHook(ending('first')); addExitHook(ending('second'))")
    assert.equal(stdout, 'second\nfirst\n')
    assert.equal(code, 0)
  })

  it('skips a removed hook', async () => {
    const { stdout } = await run(
      "const a = ending('a'); addExitHook(a); addExitHook(ending('b')); removeExitHook(a)",
    )
    assert.equal(stdout, 'b\n')
  })

  it('skips a hook that an earlier hook has removed', async () => {
    const { stdout } = await run(
      "const a = ending('a'); addExitHook(a); addExitHook({ end: () => removeExitHook(a) })",
    )
    assert.equal(stdout, '')
  })

  it('runs the remaining hooks if one throws, and reports the error', async () => {
    const { stdout, stderr, code } = await run(
      "addExitHook(ending('first')); addExitHook({ end() { throw new Error('broken') } })",
    )
    assert.equal(stdout, 'first\n')
    assert.match(stderr, /Error: broken/)
    assert.notEqual(code, 0)
  })

  it('keeps the exit code', async () => {
    const { stdout, code } = await run("addExitHook(ending('a')); process.exit(9)")
    assert.equal(stdout, 'a\n')
    assert.equal(code, 9)
  })

  it("does not call the program's Error.prepareStackTrace", async () => {
    const { stdout, code } = await run(
      "addExitHook(ending('a')); Error.prepareStackTrace = () => console.log('called')",
    )
    assert.deepEqual([stdout, code], ['a\n', 0])
  })

  it('runs after an uncaught exception', async () => {
    const { stdout, code } = await run("addExitHook(ending('a')); throw new Error('boom')")
    assert.equal(stdout, 'a\n')
    assert.equal(code, 1)
  })

  it('runs after exit listeners that were added later, even just before exit', async () => {
    const { stdout, code } = await run(`
      addExitHook(ending('hook'))
      process.on('exit', () => console.log('first'))
      await new Promise(setImmediate)
      process.once('exit', () => console.log('second'))
      process.exit(4)`)
    assert.deepEqual([stdout, code], ['first\nsecond\nhook\n', 4])
  })

  it('runs after the exit listeners when two copies of the package are loaded', async () => {
    const { stdout } = await run(`
      const copy = await import('$src/handles/exit-hook.ts?copy')
      addExitHook(ending('hook'))
      copy.addExitHook(ending('hook'))
      process.on('exit', () => console.log('listener'))`)
    assert.equal(stdout, 'listener\nhook\nhook\n')
  })

  it('runs if a listener calls process.exit', async () => {
    const { stdout, code } = await run("addExitHook(ending('a')); process.on('exit', () => process.exit(6))")
    assert.deepEqual([stdout, code], ['a\n', 6])
  })

  it('runs if a listener throws, even after an uncaught exception', async () => {
    const { stdout } = await run(
      "addExitHook(ending('a')); process.on('exit', () => { throw new Error() }); throw new Error()",
    )
    assert.equal(stdout, 'a\n')
  })

  it('registers one listener for any number of hooks', async () => {
    const { stdout } = await run(
      `const before = process.listenerCount('exit')
      for (let i = 0; i < 100; i++) addExitHook({ end() {} })
      console.log(process.listenerCount('exit') - before)`,
    )
    assert.equal(stdout, '1\n')
  })
})
