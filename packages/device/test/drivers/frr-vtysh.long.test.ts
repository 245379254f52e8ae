import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type CommandFailed, config, type Device, device } from '../../src/index.ts'
import { czmqDevice } from '../bed/command.ts'
import { HAS_FRR, type IsolatedRouter, startIsolatedRouter } from '../bed/frr.ts'
import { hasProgram } from '../bed/programs.ts'
import { captureWarnings } from '../bed/warnings.ts'

const CHANGE = config`
  vrf guests
   ip route ${['10.1.0.0/16', '10.2.0.0/16']} Null0
  exit
  interface eth1
   ip ospf cost 10
  exit
  ip prefix-list P seq 5 permit 10.0.0.0/8
  route-map M permit 10
   match ip address prefix-list P`

describeWith('frr and script', HAS_FRR && hasProgram('script'), "FRRouting's vtysh", () => {
  let router: IsolatedRouter
  let host: Device
  before(async () => {
    router = await startIsolatedRouter(['staticd', 'bgpd', 'ospfd'])
    host = device({ url: router.url, driver: 'frr' })
  })
  after(async () => {
    await host.close()
    await router.stop()
  })

  it('accepts a change, and the same change again', async () => {
    for (const round of ['first', 'second'])
      deepEqual(
        (await host.configure(CHANGE)).filter(({ ok }) => !ok),
        [],
        round,
      )
    match(await host.backup(), /^vrf guests\n ip route 10\.1\.0\.0\/16 Null0\n ip route 10\.2/m)
  })

  it('accepts the same lines as plain commands', async () => {
    await host(`configure terminal\n${CHANGE.join('\n')}\nend`)
    await host.enter('config')
    for (const line of CHANGE) await host(line)
    await host('end')
  })

  it('stops at a refused line', async () => {
    const lines = ['vrf guests', 'bogus', 'ip route 10.7.0.0/16 Null0']
    await rejects(host.configure(lines), ({ name, reply, replies }: CommandFailed) => {
      deepEqual([name, reply.command, replies.length], ['CommandFailed', 'bogus', 1])
      return true
    })
    equal((await host.backup()).includes('10.7.0.0'), false)
  })

  it('keeps the lines of a refused block out of the outer block', async () => {
    await host.configure('router bgp 65000')
    const start = ['router bgp 65000 vrf blue', ' neighbor 192.0.2.1 remote-as 65001']
    const refused = [' address-family ipv4 labeled-unicast', '  neighbor 192.0.2.1 route-map NONE in']
    const changes = [
      [...start, ...refused],
      [...start, ...refused].map((line) => line.trim()),
      [...start, ' address-family ipv6 unicast', '  neighbor 192.0.2.1 activate', ...refused],
    ]
    for (const lines of changes) {
      await captureWarnings(() => rejects(host.configure(lines), { name: 'CommandFailed' }))
      await rejects(host(['configure terminal', ...lines].join('\n')), { name: 'CommandFailed' })
      await host.enter('privileged')
    }
    equal((await host.backup()).includes('route-map NONE'), false)
  })

  it('is detected', async () => equal(await host.detect(), 'frr'))

  it('is configured and saved by czmq-device', async () => {
    const [lines, hosts] = [join(router.folder, 'lines.txt'), join(router.folder, 'hosts.csv')]
    writeFileSync(lines, 'interface eth1\n ip ospf cost 20\n')
    writeFileSync(hosts, `name,url,driver\nr1,${router.url},frr\n`)
    const { code, err } = await czmqDevice(['configure', lines, '-i', hosts, '--save'])
    deepEqual([code, err], [0, ''])
    match(readFileSync(join(router.folder, 'ospfd.conf'), 'utf8'), /ip ospf cost 20/)
  })
})
