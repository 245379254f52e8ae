import { deepEqual } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { type AnyFunction, type OutputLine, python } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

/** Functions that print, in both languages. */
const PRINT_FUNCTIONS = {
  node: {
    both: function both() {
      console.log('one\ntwo')
      console.error('three')
    },
    parts: function parts() {
      process.stdout.write('a line ')
      process.stdout.write('in parts')
    },
    bytes: function bytes() {
      for (const byte of Buffer.from('é\n')) process.stdout.write(Uint8Array.of(byte))
    },
    child: async function child() {
      const { spawnSync } = await import('node:child_process')
      spawnSync('echo', ['from a program'], { stdio: 'inherit' })
    },
  },
  python: {
    both: python('def both():\n  import sys\n  print("one\\ntwo")\n  print("three", file=sys.stderr)'),
    parts: python('def parts():\n  print("a line ", end="")\n  print("in parts", end="")'),
    bytes: python(
      'def bytes_():\n  import sys\n  for byte in "é\\n".encode(): sys.stdout.buffer.write(bytes([byte]))',
    ),
    child: python('def child():\n  import subprocess\n  subprocess.run(["echo", "from a program"])'),
  },
} satisfies Record<string, Record<string, AnyFunction>>

for (const language of ['node', 'python'] as const) {
  const lines: OutputLine[] = []
  let printed: () => void = () => {}
  const output = (line: OutputLine) => {
    lines.push(line)
    printed()
  }

  describeEngines(`output of engines: ${language}`, { language, count: 1, output }, (engines) => {
    const { both, parts, bytes, child } = PRINT_FUNCTIONS[language]
    beforeEach(() => {
      lines.length = 0
    })

    it('is delivered line by line, with its engine and task, before the result', async () => {
      await engines().run(both)
      const [{ name: engine } = { name: '' }] = engines()
      deepEqual(lines, [
        { engine, task: 'both', stream: 'stdout', text: 'one' },
        { engine, task: 'both', stream: 'stdout', text: 'two' },
        { engine, task: 'both', stream: 'stderr', text: 'three' },
      ])
    })

    it('joins partial writes into one line', async () => {
      await engines().run(parts)
      await engines().run(parts)
      deepEqual(
        lines.map(({ text }) => text),
        ['a line in parts', 'a line in parts'],
      )
    })

    it('decodes a character that is split across writes', async () => {
      await engines().run(bytes)
      deepEqual(
        lines.map(({ text }) => text),
        ['é'],
      )
    })

    it('includes the output of subprocesses', async () => {
      const line = new Promise<void>((resolve) => {
        printed = resolve
      })
      await engines().run(child)
      await line
      deepEqual(
        lines.map(({ stream, text, task }) => [stream, text, task]),
        [['stdout', 'from a program', undefined]],
      )
    })
  })
}

describe('output without a callback', () => {
  const program = (output: string) => `
    import { Engines } from '@czmq/engine'
    const engines = await Engines.start({ count: 1, output: '${output}' })
    await engines.run(() => { console.log('one'); console.error('two') })
    await engines.close()`
  const run = (output: string) => {
    const args = ['--input-type=module', '--eval', program(output)]
    const { stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: import.meta.dirname,
      encoding: 'utf8',
    })
    return [stdout, stderr]
  }

  it('is printed with the engine name as a prefix', () => {
    deepEqual(run('inherit'), ['node-1 | one\n', 'node-1 | two\n'])
  })

  it("is discarded if output is 'ignore'", () => {
    deepEqual(run('ignore'), ['', ''])
  })
})
