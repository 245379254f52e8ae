import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { execute } from '../../src/cli/execute.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Program, startTypeScript } from '../helpers/programs.ts'

const ROOT = join(import.meta.dirname, '../..')
const pages = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs')).flatMap((each) => (each.endsWith('.md') ? `docs/${each}` : [])),
]
const manual = pages.map((each) => readFileSync(join(ROOT, each), 'utf8')).join('\n')
const shown = [...manual.matchAll(/<!-- examples\/(\S+)\.ts -->\n```ts\n(.*?)```/gs)].map(
  ([, name = '', text = '']) => ({ name, text }),
)

describe('the manual of @czmq/remote', function () {
  this.timeout(180_000)
  const { also } = useFixtures()
  const folder = freshFolder()
  const run = (name: string, ...args: string[]): Program =>
    also(startTypeScript(join(ROOT, `examples/${name}.ts`), args))

  it('includes every example verbatim, and no other TypeScript blocks', () => {
    const files = readdirSync(join(ROOT, 'examples')).flatMap((each) => /^.*(?=\.ts$)/.exec(each) ?? [])
    assert.deepEqual(shown.map(({ name }) => name).sort(), files.sort())
    assert.equal(manual.split('```ts').length - 1, shown.length)
    for (const { name, text } of shown)
      assert.equal(text, readFileSync(join(ROOT, 'examples', `${name}.ts`), 'utf8'), name)
  })

  it('shows the same NestJS module that the package test uses', () => {
    const module = readFileSync(join(ROOT, '../../test/package/remote-tools/nestjs/shop.module.ts'), 'utf8')
    assert.equal(/<!-- shop.module.ts -->\n```typescript\n(.*?)```/s.exec(manual)?.[1], module)
  })

  it('shows the same JavaScript module that the test of czmq-remote run uses', () => {
    const module = readFileSync(join(ROOT, 'examples/cart.mjs'), 'utf8')
    assert.equal(/<!-- examples\/cart.mjs -->\n```js\n(.*?)```/s.exec(manual)?.[1], module)
  })

  it('uses no decorators in its README, so they need no compiler', () => {
    for (const { name, text } of shown.slice(0, 4)) assert.doesNotMatch(text, /^\s*@\w/m, name)
  })

  /**
   * Runs the nameserver, service and client examples. `others` builds the arguments of the last two from the
   * nameserver's address.
   */
  const threeTerminals = async (
    names: Program,
    others: (address: string) => { service: string[]; client: string[] },
  ): Promise<void> => {
    const args = others((await names.readLine()).replace('names are at ', ''))
    const service = run('service', ...args.service)
    assert.equal(await service.readLine(), 'the service is ready')
    const client = run('client', ...args.client)
    const [, printed = ''] = /The client prints:\n\n```text\n(.*?)\n```/s.exec(manual) ?? []
    for (const line of printed.split('\n')) assert.equal(await client.readLine(), line)
    assert.equal(await client.waitForExit(), 0)
    service.process.kill('SIGTERM')
    assert.equal(await service.waitForExit(), 0)
    names.process.kill('SIGTERM')
    assert.equal(await names.waitForExit(), 0)
  }

  it('has working examples of a nameserver, a service and a client', () =>
    threeTerminals(run('nameserver', 'tcp://127.0.0.1:*'), (address) => ({
      service: [address],
      client: [address],
    })))

  it('has working curl examples', async function () {
    const [, block = ''] = /<!-- curl -->\n(.*?)<!--/s.exec(manual) ?? []
    const requests = [...block.matchAll(/^curl (.*)\n```\n\n```text\n(.*)$/gm)]
    assert(requests.length > 0)
    if (spawnSync('curl', ['--version']).error) skipWithout(this, 'curl')
    const names = run('nameserver', 'tcp://127.0.0.1:*')
    const address = (await names.readLine()).replace('names are at ', '')
    assert.equal(await run('service', address).readLine(), 'the service is ready')
    const gateway = also(startTypeScript(join(ROOT, 'src/cli/main.ts'), ['http', '--nameserver', address]))
    const [, url = ''] = /^the gateway is at (http:\S+)$/.exec(await gateway.readLine()) ?? []
    for (const [, line = '', answer] of requests) {
      const args = [...line.replace('http://127.0.0.1:8080/', url).matchAll(/'([^']*)'|(\S+)/g)]
      const curl = also(
        new Program('curl', ['--silent', ...args.map(([, quoted, plain]) => quoted ?? plain ?? '')]),
      )
      assert.equal(await curl.readLine(), answer, line)
    }
  })

  it('has a working example of inheritance and of a class without decorators', async () => {
    const program = run('classes')
    for (const line of ['a book and a pen, wrapped', 'noon in Berlin (24 h)'])
      assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
  })

  it('has working examples of a nameserver, a service and a client with certificates', async () => {
    const [, block = ''] = /<!-- secured -->\n(.*?)<!--/s.exec(manual) ?? []
    const file = (name: string = ''): string => join(folder(), name)
    const keys: string[] = []
    for (const [, name] of block.matchAll(/^npx --no-install czmq-remote keygen (\S+)$/gm)) {
      const stdout = new PassThrough({ encoding: 'utf8' })
      const streams = { stdin: process.stdin, stdout, stderr: process.stderr, env: {} }
      const { signal } = new AbortController()
      assert.equal(await execute(['keygen', file(name)], { ...streams, signal }), 0)
      keys.push(String(stdout.read()).trim())
    }
    /** Returns the arguments of an example in the manual, with the actual address and key filled in. */
    const argsOf = (name: string, address: string): string[] => {
      const line = new RegExp(`^node ${name}\\.ts '?(\\S+?)'? (\\S+)$`, 'm')
      const [, place = '', certificate] = line.exec(block) ?? []
      const there = place.replace('tcp://127.0.0.1:2012', () => address).replace('<key>', () => keys[0] ?? '')
      return [there, file(certificate)]
    }
    await threeTerminals(run('nameserver', ...argsOf('nameserver', 'tcp://127.0.0.1:*')), (address) => ({
      service: argsOf('service', address),
      client: argsOf('client', address),
    }))
  })

  it('has working examples of a call, hooks, users, schemas, the gateway, tests and nameservers', async () => {
    const names = ['adder', 'hooks', 'people', 'checked', 'gateway', 'testing', 'nameservers']
    // Run all examples in one process
    const program = also(startTypeScript(join(import.meta.dirname, '../helpers/in-turn.ts'), names))
    const expected = [
      '3',
      'calling read',
      'text',
      'calling remove',
      'AccessDenied',
      'The call needs a token: authenticate first',
      'ada, trader',
      'paid 3',
      "Method 'pay' does not take these arguments: price: must be positive",
      'The interface com.foo.till has version 1.4 here, but 2 is required',
      '3',
      'all is well',
      'registered /com/stock/1',
      '42',
    ]
    for (const line of expected) assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
  })

  it('has working examples of calls, streams, uploads and sessions', async () => {
    const program = also(
      startTypeScript(join(import.meta.dirname, '../helpers/in-turn.ts'), [
        'calls',
        'streams',
        'uploads',
        'sessions',
      ]),
    )
    for (const line of [
      '42',
      '56',
      '[ 14, 28 ]',
      'line 1',
      'line 2',
      'line 1',
      'sending 5 bytes',
      'greeting has 5 bytes',
      'hello Ada',
    ])
      assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
  })

  for (const name of ['errors', 'failures'])
    it(`shows what the example of ${name} prints`, async () => {
      const output = new RegExp(`<!-- examples/${name}.ts -->\n.*?\n\`\`\`text\n(.*?)\n\`\`\``, 's')
      const [, printed = ''] = output.exec(manual) ?? []
      const program = run(name)
      for (const line of printed.split('\n')) assert.equal(await program.readLine(), line)
      assert.equal(await program.waitForExit(), 0)
    })

  it('has a working example of a dashboard table', async () => {
    const program = run('tables')
    assert.equal(await program.readLine(), 'the table is offered')
    assert.equal(await program.waitForExit(), 0)
  })

  it('shows the trace that the OpenTelemetry example prints', async () => {
    const [, printed = ''] = /innermost spans:\n\n```text\n(.*?)\n```/s.exec(manual) ?? []
    const program = run('opentelemetry')
    for (const line of printed.split('\n')) assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
  })

  it('has a working example of security', async () => {
    const program = run('secure')
    assert.equal(await program.readLine(), 'hello Ada')
    assert.equal(await program.waitForExit(), 0)
  })
})
