import { deepEqual, equal, match } from 'node:assert/strict'
import { runCode } from '../../../../test/helpers/child.ts'

function runProgram(code: string) {
  return runCode(
    `import { Inventory } from '@czmq/device'
    const inventory = Inventory.of(['replay:///nonexistent'])
    const work = async () => console.log('ran')
    ${code}`,
    { cwd: import.meta.dirname, execArgv: ['--expose-gc'] },
  )
}

describe("an inventory's outcomes", () => {
  it('cause a warning at exit if no loop has read them', async () => {
    const { code, stdout, stderr } = await runProgram(`await inventory.run(work)
      await inventory.poll('uptime', { every: 1 })
      process.exit(0)`)
    deepEqual([code, stdout], [0, ''])
    deepEqual(stderr.match(/(?<=\[CZMQ_DEVICE_NO_LOOP\].*)\w+(?=\(\) has run nothing.*for await)/g), [
      'run',
      'poll',
    ])
  })

  it('cause one warning in a running program, once they are collected', async () => {
    const { code, stderr } = await runProgram(`const collector = setInterval(gc, 10)
      process.once('warning', () => clearInterval(collector))
      await (async () => void (await inventory.run(work)))()`)
    equal(code, 0)
    equal(stderr.match(/CZMQ_DEVICE_NO_LOOP/g)?.length, 1)
  })

  it('can be returned by an async function, and read later', async () => {
    const { stdout, stderr } = await runProgram(`const outcomes = await (async () => inventory.run(work))()
      gc()
      await new Promise(setImmediate)
      console.log('later')
      for await (const { error } of outcomes) console.log(error)`)
    deepEqual([stdout, stderr], ['later\nran\nundefined\n', ''])
  })

  it('add no warning to the error of a program that fails before its loop', async () => {
    const { stderr } = await runProgram(`globalThis.outcomes = inventory.run(work)
      console.error('failed')
      process.exit(1)`)
    match(stderr, /^failed\n$/)
  })
})
