import { deepEqual } from 'node:assert/strict'
import { type Configuration, diff } from '../../src/config/configuration.ts'
import { ciscoIosConfiguration } from '../../src/drivers/data/cisco-ios-configuration.ts'

const ios = (running: string, wanted: string) => diff(running, wanted, ciscoIosConfiguration)

describe('the diff of block configurations', () => {
  const plain: Configuration = { show: 'show' }

  it('is empty for equal configurations, ignoring comments and exit lines', () => {
    const running = 'router a\n one\n !\n block\n  two\n exit-block\nexit\n!\nend\n'
    deepEqual(diff(running, 'router a\r\n    one\r\n    block\r\n        two\r\n', plain), [])
  })

  it('does not treat the final "end" line as the end of a block', () => {
    deepEqual(diff('a\nend\n', 'a\nb\nend\n', plain), ['b'])
  })

  it('removes lines in reverse order before adding any, and exits each block', () => {
    const running = 'class a\nclass b\npolicy p\n use a\n no x\n sub\n  deep 1\n'
    const wanted = 'class b\nclass c\npolicy p\n use c\n sub\n  deep 2\npolicy q\n use b\n'
    deepEqual(diff(running, wanted, plain), [
      'policy p',
      ' sub',
      '  no deep 1',
      ' exit',
      ' x',
      ' no use a',
      'exit',
      'no class a',
      'class c',
      'policy p',
      ' use c',
      ' sub',
      '  deep 2',
      ' exit',
      'exit',
      'policy q',
      ' use b',
      'exit',
    ])
  })

  it("uses the driver's negation keyword", () => {
    deepEqual(diff('a\nundo b', 'c', { ...plain, negate: 'undo' }), ['b', 'undo a', 'c'])
  })
})

describe('the diff of Cisco IOS configurations', () => {
  it('replaces values in place, and removes virtual interfaces', () => {
    const running = `
Current configuration : 1 bytes
version 15.2
hostname r1
interface Loopback7
 ip address 10.7.0.1 255.255.255.255
!
interface GigabitEthernet0/1
 description to rome
 ip address 10.0.1.1 255.255.255.0 secondary
 ip address 10.0.0.1 255.255.255.0
 speed 100
!
interface GigabitEthernet0/2
 no ip address
 shutdown
`
    const wanted = `
version 15.4
hostname r2
interface GigabitEthernet0/1
 description to paris
 ip address 10.0.1.1 255.255.255.0 secondary
 ip address 10.0.0.2 255.255.255.0
 no shutdown
interface GigabitEthernet0/2
 ip address 10.2.0.1 255.255.255.0
`
    deepEqual(ios(running, wanted), [
      'interface GigabitEthernet0/1',
      ' no speed 100',
      'exit',
      'no interface Loopback7',
      'hostname r2',
      'interface GigabitEthernet0/1',
      ' description to paris',
      ' ip address 10.0.0.2 255.255.255.0',
      'exit',
      'interface GigabitEthernet0/2',
      ' ip address 10.2.0.1 255.255.255.0',
      ' no shutdown',
      'exit',
    ])
  })

  it('enables interfaces and BGP neighbours after all other changes', () => {
    const running = 'interface Gi0/1\n shutdown\nrouter bgp 1\n neighbor a remote-as 2\n neighbor a shutdown'
    const wanted = `interface Gi0/1\n ip access-group A in\ninterface Vlan7\n no shutdown
router bgp 1\n neighbor a remote-as 2\nip access-list extended A\n deny ip any any`
    deepEqual(
      ios(running, wanted).filter((line) => line !== 'exit'),
      [
        ...[
          'ip access-list extended A',
          ' deny ip any any',
          'interface Gi0/1',
          ' ip access-group A in',
          'interface Vlan7',
        ],
        ...[
          'router bgp 1',
          ' no neighbor a shutdown',
          'interface Gi0/1',
          ' no shutdown',
          'interface Vlan7',
          ' no shutdown',
        ],
      ],
    )
  })

  it('keeps the order of access lists', () => {
    const list = (...lines: string[]) =>
      ['ip access-list extended web', ...lines.map((line) => ` ${line}`)].join('\n')
    const [ssh, web, rest] = ['permit tcp any any eq 22', 'permit tcp any any eq 80', 'deny ip any any']
    deepEqual(ios(list(ssh, rest), list(ssh, web, rest)), [
      'ip access-list extended web',
      ` no ${rest}`,
      'exit',
      'ip access-list extended web',
      ` ${web}`,
      ` ${rest}`,
      'exit',
    ])
    deepEqual(ios(list(ssh, web, rest), list(ssh, rest)), [
      'ip access-list extended web',
      ` no ${web}`,
      'exit',
    ])
    // A single line of a numbered list cannot be removed
    const [one, two, three] = [
      'access-list 7 permit 10.0.0.1',
      'access-list 7 permit 10.0.0.2',
      'access-list 7 deny any',
    ]
    deepEqual(ios(`${one}\n${two}`, `${one}\n${two}\n${three}`), [three])
    deepEqual(ios(`${one}\n${three}`, `${one}\n${two}\n${three}`), ['no access-list 7', one, two, three])
  })

  it('resends the settings of a BGP neighbour that has to be removed and recreated', () => {
    const running = `
router bgp 65000
 neighbor 10.0.0.2 remote-as 65001
 neighbor 10.0.0.2 description one
 address-family ipv4
  neighbor 10.0.0.2 activate
 exit-address-family`
    deepEqual(ios(running, running.replace('remote-as 65001', 'peer-group edge')), [
      'router bgp 65000',
      ' no neighbor 10.0.0.2',
      'exit',
      'router bgp 65000',
      ' neighbor 10.0.0.2 peer-group edge',
      ' neighbor 10.0.0.2 description one',
      ' address-family ipv4',
      '  neighbor 10.0.0.2 activate',
      ' exit',
      'exit',
    ])
  })

  it('resends all lines of a multi-line VLAN list', () => {
    const port = (...vlans: string[]) =>
      ['interface Gi0/1', ...vlans.map((each) => ` switchport trunk allowed vlan ${each}`)].join('\n')
    deepEqual(ios(port('1-9', 'add 20'), port('1-9')), [
      'interface Gi0/1',
      ' switchport trunk allowed vlan 1-9',
      'exit',
    ])
    deepEqual(ios(port('1-9'), port('1-9', 'add 20')), [
      'interface Gi0/1',
      ' switchport trunk allowed vlan add 20',
      'exit',
    ])
    deepEqual(ios(port('1-9'), port()), ['interface Gi0/1', ' no switchport trunk allowed vlan', 'exit'])
  })

  it('treats a multi-line banner as a single statement', () => {
    const banner = (text: string) => `banner motd ^C\n${text}\n no entry\n^C\nhostname r1`
    deepEqual(ios(banner('one'), banner('one')), [])
    deepEqual(ios(banner('one'), banner('! two')), ['banner motd ^C', '! two', ' no entry', '^C'])
    deepEqual(ios(banner('one'), 'hostname r1'), ['no banner motd'])
  })
})
