import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Certificate } from 'czmq'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { CODES, current, expose, Nameserver, seal } from '../../src/index.ts'
import { COMMANDS } from '../../src/protocol/messages.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { findPython } from '../helpers/programs.ts'

const EXAMPLES = join(import.meta.dirname, '../../examples')
const PYTHON = findPython()

function makeService(): object {
  let calls = 0
  let label = ''
  return {
    get label() {
      return label
    },
    set label(value: string) {
      label = value
    },
    subtract: (a: number, b: number) => a - b,
    echo: (value: unknown) => value,
    sealed: (value: unknown) => seal(value),
    classes: (values: object[]) => values.map((each) => each.constructor.name),
    context: () => [current().correlationId, current().caller.token, current().annotations],
    next: () => ++calls,
    order: () => expose({ total: () => 42 }),
    totalOf: (order: { total(): number }) => order.total(),
    doubler: () => (value: number) => 2 * value,
    fail() {
      throw Object.assign(new RangeError('no order 7'), { status: 404 })
    },
    *count(end: number) {
      for (let each = 0; each < end; each++) yield each
      throw new Error('no more')
    },
    *chunks() {
      for (let each = 0; each < 4; each++) yield Buffer.alloc(600_000)
    },
  }
}

function runPython(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(PYTHON ?? '', ['-B', ...args], { env: { ...process.env, PYTHONPATH: EXAMPLES } })
}

describe('the wire format documentation', () => {
  it('lists all commands and error codes', () => {
    const page = readFileSync(join(EXAMPLES, '../docs/wire-format.md'), 'utf8')
    for (const each of COMMANDS) assert.match(page, new RegExp(`[\`←] ?${each}\\b`))
    for (const [name, code] of Object.entries(CODES))
      assert.ok(page.includes(`| ${code} | \`${name}\` |`), name)
  })

  describeWith('pyzmq', PYTHON !== null, 'is sufficient to write a Python client', () => {
    const { also, daemon } = useFixtures()

    for (const isSecure of [false, true])
      it(isSecure ? 'with CURVE' : 'without CURVE', async () => {
        const [address, certificate] = ['tcp://127.0.0.1:*', isSecure ? Certificate.generate() : undefined]
        const names = also(await Nameserver.start({ address, certificate }))
        const nameserver = certificate ? `${names.address}#${certificate.publicKey}` : names.address
        const service = await daemon({
          address,
          nameserver,
          service: '/com/foo/wire/1',
          certificate: certificate && Certificate.generate(),
          maxUnread: 2 ** 20,
        })
        const provided = makeService()
        const methods = Object.fromEntries(Object.keys(provided).map((name) => [name, {}]))
        service.provide('com.foo.wire', provided, {
          methods: { ...methods, label: { settable: true }, subtract: { idempotent: true } },
        })
        await service.registered
        const { stderr } = await runPython(join(import.meta.dirname, 'wire_checks.py'), nameserver)
        assert.match(stderr, /^Ran 10 tests .*\n\nOK$/m)
        const command = [join(EXAMPLES, 'wire_client.py'), nameserver, 'com.foo.wire', 'subtract', '5', '3']
        assert.equal((await runPython(...command)).stdout, '2\n')
      })
  })
})
