import { deepEqual, equal, match, rejects, throws } from 'node:assert/strict'
import { device, Inventory } from '../../src/index.ts'
import { parseDestination } from '../../src/target/place.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

describe('option validation', () => {
  const url = 'replay:///nonexistent'
  const host = device(url)
  const inventory = Inventory.of([url])
  const calls: Record<string, [call: (given: never) => unknown, written: string, meant: string]> = {
    'a target': [(given) => device({ url, ...(given as object) }), 'Platform', 'platform'],
    'a jump host': [(given) => device({ url, jump: { url: 'r1', ...(given as object) } }), 'Name', 'name'],
    'a target of an inventory': [
      (given) => Inventory.of([{ url, ...(given as object) }]),
      'Driver',
      'driver',
    ],
    'a device': [(given) => device(url, given), 'connect_timeout', 'connectTimeout'],
    'a command': [(given) => host('a', given), 'timeOut', 'timeout'],
    configure: [(given) => host.configure('a', given), 'on_error', 'onError'],
    confirm: [(given) => host.confirm(given), 'Save', 'save'],
    save: [(given) => host.save(given), 'onunclear', 'onUnclear'],
    backup: [(given) => host.backup(given), 'Secrets', 'secrets'],
    download: [(given) => host.download('a', 'b', given), 'checkSum', 'checksum'],
    'Inventory.read': [(given) => Inventory.read('a', given), 'vault_password', 'vaultPassword'],
    'Inventory.of': [(given) => Inventory.of([], given), 'Defaults', 'defaults'],
    run: [(given) => inventory.run('a', given), 'Limit', 'limit'],
    poll: [(given) => inventory.poll('a', given), 'Every', 'every'],
  }
  for (const [title, [call, written, meant]] of Object.entries(calls))
    it(`warns about a misspelt option name, and ignores the option: ${title}`, async () => {
      const outcomeWith = async (given: object): Promise<unknown> => {
        try {
          await call(given as never)
          return null
        } catch (error) {
          return String(error)
        }
      }
      const expected = await outcomeWith({})
      const warnings = await captureWarnings(async () => equal(await outcomeWith({ [written]: 1 }), expected))
      equal(warnings.length, 1)
      match(warnings.join(), new RegExp(`^"${written}" .* is ignored. Write ${meant}$`))
    })

  for (const [title, [call]] of Object.entries(calls).filter(([title]) => !/target|jump/.test(title)))
    it(`warns about a promise in the place of the options: ${title}`, async () => {
      const callWithPromise = async () => call(Promise.resolve({}) as never)
      const warnings = await captureWarnings(() => callWithPromise().catch(() => {}))
      match(warnings.join('\n'), /^A promise .* Add await$/)
    })

  it('warns about a promise in the place of the options: exec', async () => {
    const warnings = await captureWarnings(() => rejects(host.exec('a', Promise.resolve({}) as never)))
    match(warnings.join('\n'), /^A promise .* Add await$/)
  })

  it('throws a TypeError for a misspelt url', () =>
    throws(() => device({ URL: url } as never), { name: 'TypeError', message: /^"URL" .* Write url$/ }))

  it('uses a misspelt hostKey or knownHosts, unless that would weaken the check', async () => {
    const fingerprint = `SHA256:${'a'.repeat(43)}`
    const cases: [given: object, hostKey: string | undefined, knownHosts?: string][] = [
      [{ hostkey: fingerprint }, fingerprint],
      [{ 'host-key': 'known', hostKey: 'new' }, 'known'],
      [{ host_key: 'known', hostKey: fingerprint }, fingerprint],
      [{ HostKey: 'new' }, undefined],
      [{ HOSTKEY: '' }, undefined],
      [{ known_hosts: 'pinned' }, undefined, 'pinned'],
      [{ KnownHosts: 'other', knownHosts: 'pinned' }, undefined, 'pinned'],
    ]
    for (const [given, hostKey, knownHosts] of cases) {
      const warnings = await captureWarnings(async () => {
        const destination = parseDestination({ url: 'r1', ...given })
        deepEqual([destination.hostKey, destination.knownHosts], [hostKey, knownHosts])
      })
      equal(warnings.length, 1)
    }
    await captureWarnings(async () =>
      throws(() => device({ url, hostKEY: 'md5:1' } as never), { name: 'InvalidUrl' }),
    )
  })

  it('rejects a string in place of the options object', () =>
    rejects(host.backup('hide' as never), /Pass an object/))

  it('warns once about each unknown option, and ignores it', async () => {
    const place = { rack: 'tulip', options: { colour: 'red' } } as never
    const warnings = await captureWarnings(async () => {
      for (const _ of [1, 2])
        await withScript(fixedScript('r1#', { a: 'b' }), place, async ({ host }) =>
          equal(await host('a', { retries: 2 } as never), 'b'),
        )
    })
    deepEqual(
      warnings.map((each) => each.split(' ')[0]),
      ['"rack"', '"colour"', '"retries"'],
    )
    match(warnings.join(), /^(?!.*tulip).*is ignored/)
  })
})

describe("a target in netmiko's format", () => {
  it('is rejected with an error that shows the equivalent device() call without the passwords', () =>
    throws(
      () =>
        device({
          device_type: 'cisco_ios',
          host: 'r1',
          username: 'ada',
          password: 'tulip',
          secret: 'rose',
        } as never),
      {
        name: 'InvalidUrl',
        message:
          "The url of the target is missing. Write device({ url: 'ssh://ada@r1', driver: 'cisco_ios', password: secret('…'), secrets: { enable: secret('…') } })",
      },
    ))
})
