import { deepEqual, equal, match } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'

describeWith('frr', HAS_FRR, 'czmq-device configure', () => {
  const folder = testFolder()
  const hosts = join(folder.path, 'hosts.csv')
  let router: Awaited<ReturnType<typeof startRouter>>
  before(async () => {
    router = await startRouter()
    const columns = 'name,host,port,protocol,driver,password,enable,network'
    writeFileSync(
      hosts,
      `${columns}\nsw1,127.0.0.1,${router.port},telnet,frr,zebra,zebrapw,10.9.0.0/16\nsw2,127.0.0.1,${router.port},telnet,frr,zebra,zebrapw,\n`,
    )
  })
  after(async () => {
    await router.stop()
    folder.remove()
  })

  const configure = (text: string, ...args: string[]) => {
    const file = join(folder.path, 'lines.txt')
    writeFileSync(file, text)
    return czmqDevice(['configure', file, '-i', hosts, ...args])
  }
  const routes = async () =>
    (await czmqDevice(['run', 'show', 'running-config', '-i', hosts, '-f', 'name=sw1'])).out.match(
      /^ip route.*$/gm,
    )

  it('fills in the placeholders for each device, and sends nothing if a value is missing', async () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is what templates have
    const line = 'ip route ${network} Null0\n'
    const missing = await configure(line)
    match(missing.err, /lines\.txt, line 1: there is no value for network/)
    deepEqual([missing.code, await routes()], [2, null])
    deepEqual(await configure(line, '-f', 'name=sw1'), { code: 0, out: '1 line sent\n', err: '' })
    deepEqual(await routes(), ['ip route 10.9.0.0/16 Null0'])
  })

  it('resolves placeholders by inventory column name, and rejects a value that is an Ansible template', async () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is what templates have
    const line = 'ip route ${Network} ${host}\n'
    match((await configure(line, '-f', 'name=sw1', '--diff')).out, /^ip route 10\.9\.0\.0\/16 127\.0\.0\.1$/m)
    const file = join(folder.path, 'other.csv')
    writeFileSync(file, 'name,host,network\nsw1,127.0.0.1,{{ net }}\n')
    const { err, code } = await czmqDevice(['configure', join(folder.path, 'lines.txt'), '-i', file])
    match(err, /Network of sw1 is a template/)
    equal(code, 2)
  })

  it('prints the diff with --diff, and reports refused lines on stderr', async () => {
    const { out, code } = await configure('ip route 10.8.0.0/16 Null0\n', '-f', 'name=sw1', '--diff')
    match(out, /^ip route 10\.8\.0\.0\/16 Null0$/m)
    equal(code, 0)
    const refused = await configure('bogus\n', '-f', 'name=sw1')
    match(refused.err, /^sw1: "bogus" failed: % .*Unknown command/)
    equal(refused.code, 1)
  })
})
