import { equal, rejects, throws } from 'node:assert/strict'
import { device, Inventory } from '../../src/index.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

describe('option validation', () => {
  const url = 'replay:///nonexistent'
  const host = device(url)
  const inventory = Inventory.of([url])
  const calls: Record<string, [call: (given: never) => unknown, written: string, meant: string]> = {
    'a target': [(given) => device({ url, ...(given as object) }), 'Platform', 'platform'],
    'a host key': [(given) => device({ url, ...(given as object) }), 'host_key', 'hostKey'],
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
    it(`refuses a misspelt name: ${title}`, () =>
      rejects(async () => call({ [written]: 1 } as never), {
        name: 'TypeError',
        message: new RegExp(` has no option '${written}'; did you mean '${meant}'\\?$`),
      }))

  const PROMISE_ERROR = { name: 'TypeError', message: / was given a promise: await it$/ }
  for (const [title, [call]] of Object.entries(calls).filter(([title]) => !/target|host/.test(title)))
    it(`refuses a promise in the place of the options: ${title}`, () =>
      rejects(async () => call(Promise.resolve({}) as never), PROMISE_ERROR))

  it('refuses a promise in the place of the options: exec', () =>
    rejects(host.exec('a', Promise.resolve({}) as never), PROMISE_ERROR))

  it('refuses inPlace for a download', () =>
    rejects(host.download('a', 'b', { inPlace: true }), { name: 'TypeError', message: /Remove the option/ }))

  it('throws a TypeError for a misspelt url', () =>
    throws(() => device({ URL: url } as never), {
      name: 'TypeError',
      message: /'URL'; did you mean 'url'\?$/,
    }))

  it('rejects a string in place of the options object', () =>
    rejects(host.backup('hide' as never), /Pass an object/))

  it('names an unknown field without its value', () =>
    throws(
      () => device({ url, rack: 'tulip' } as never),
      /^TypeError: (?!.*tulip).*'rack'\. Use only these: url/,
    ))

  it('runs a command once its unknown option is removed, and as the callback of map', () =>
    withScript(fixedScript('r1#', { a: 'b' }), {}, async ({ host }) => {
      await rejects(host('a', { dryRun: true } as never), /'dryRun'\. Use only these/)
      equal(await host('a', {}), 'b')
      equal((await Promise.all(['a', 'a'].map(host as never))).join(), 'b,b')
    }))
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
