import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { HAS_FRR, HAS_FRR_RELOAD, type Router, startRouter } from '../bed/frr.ts'

// Its neighbours are groups and interfaces that do not exist, so it connects to none
const ROME = `hostname sw1
password zebra
enable password zebrapw
!
router bgp 65000
 bgp router-id 10.0.0.1
 no bgp default ipv4-unicast
 neighbor edge peer-group
 neighbor edge remote-as 65001
 neighbor edge timers 3 9
 neighbor none1 interface peer-group edge
 neighbor none1 description to milan
 neighbor none2 interface remote-as external
 !
 address-family ipv4 unicast
  network 10.9.0.0/16
  redistribute static route-map rome
  neighbor edge activate
  neighbor none2 activate
  neighbor none2 route-map rome in
 exit-address-family
exit
!
access-list admins seq 5 permit 10.0.0.0/8
!
ip prefix-list own seq 5 permit 10.0.0.0/8 le 24
ip prefix-list own seq 10 deny any
!
bgp community-list standard mine seq 5 permit 65000:1
!
route-map rome permit 10
 description what belongs to rome
 match ip address prefix-list own
 on-match goto 30
 set as-path prepend 65000 65000
 set metric 5
exit
!
end
`
const OSLO = `hostname sw1
password zebra
enable password zebrapw
router bgp 65000
 bgp router-id 10.0.0.2
 no bgp default ipv4-unicast
 neighbor edge peer-group
 neighbor edge remote-as 65002
 neighbor none1 interface remote-as internal
 neighbor none1 description to milan
 neighbor none2 interface peer-group edge
 !
 address-family ipv4 unicast
  network 10.9.0.0/16 route-map rome
  neighbor edge activate
  neighbor edge route-map rome out
  neighbor none1 activate
 exit-address-family
 !
 address-family ipv6 unicast
  neighbor none1 activate
 exit-address-family
exit
access-list admins permit 10.1.0.0/16
access-list admins permit 10.0.0.0/8
ip prefix-list own deny 10.3.0.0/16
ip prefix-list own permit 10.0.0.0/8 le 24
route-map rome permit 10
 description what belonged to rome
 match ip address prefix-list own
exit
route-map rome deny 20
exit
`

const linesOf = (text: string) =>
  text
    .split('\n')
    .filter((line) => !/^(|!|frr .*|Current .*)$/.test(line.trim()))
    .sort()

describeWith('frr', HAS_FRR, 'the diff of FRRouting configurations', () => {
  let router: Router
  let sw1: Device
  before(async () => {
    router = await startRouter('bgpd')
    const url = `telnet://:zebra@127.0.0.1:${router.port}/frr`
    sw1 = device({ url, secrets: { enable: secret('zebrapw') } })
  })
  after(async () => {
    await sw1.close()
    await router.stop()
  })

  it('brings the router to the desired configuration, and is empty afterwards', async () => {
    for (const wanted of [ROME, OSLO, ROME]) {
      await sw1.configure(await sw1.diff(wanted))
      deepEqual(await sw1.diff(wanted), [])
    }
    // A route-map shows its lines in the order in which they were entered
    deepEqual(linesOf(await sw1('show running-config')), linesOf(ROME))
  })

  it('rejects an empty desired configuration, which would remove everything', async () => {
    await rejects(sw1.diff('\n! nothing\n'), {
      name: 'InvalidTemplate',
      message: /everything would be removed/,
    })
  })

  describeWith('frr-reload.py', HAS_FRR_RELOAD, 'checked against frr-reload.py', () => {
    it('leaves no difference once it has been applied', async () => {
      match(await router.reload(OSLO), /^Lines To/)
      await sw1.configure(await sw1.diff(OSLO))
      equal(await router.reload(OSLO), '')
    })
  })
})
