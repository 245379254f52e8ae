import type { Grammar } from '../../config/grammar.ts'
import {
  appended,
  definitions,
  lists,
  misplaced,
  short,
  single,
  switchport,
  together,
} from './ios-family-grammar.ts'

/**
 * The grammar of Cisco NX-OS, based on its command reference. `no shutdown` is not implied, because the
 * default depends on the switch.
 */
export const ciscoNxosGrammar: Grammar = {
  ignored: [/^version \d/],
  generated: [/^crypto ca certificate/],
  misplaced,
  lasting: [
    /^interface (?!(Vlan(?!1$)|loopback|Tunnel|port-channel|nve|breakout )|\S+\.\d+$)/i,
    /^(line|vdc|limit-resource) /,
    /^(control-plane|vlan 1|vrf context management)$/,
    /^username admin password /,
  ],
  resets: [
    // Changing the VRF drops an interface's layer 3 settings ("Deleted all L3 config on interface")
    {
      line: /^vrf member /,
      lost: /^((no )?(ip|ipv6) (?!port |dhcp snooping|arp inspection)|(hsrp|vrrp|vrrpv3|fabric forwarding) )/,
    },
    switchport,
  ],
  single: [
    ...single,
    /^(switchname|vrf member|remote-as|boot (nxos|kickstart|system)|limit-resource \S+|spanning-tree port type(?! edge bpdu)) /,
    /^username \S+ password /,
  ],
  short: [...short, /^\d+(?= remark )/, /^spanning-tree port type(?= (edge|network|normal)( trunk)?$)/],
  owners: [/^(ip address) (?!.* secondary\b)/, /^(username (?!admin )\S+) password /],
  definitions,
  ordered: [/^(ip|ipv6|mac) access-list /],
  appended,
  together,
  numbered: [/^(ip|ipv6) prefix-list \S+(?= (seq \d+ )?(permit|deny) )/],
  lists,
  text: [/^banner [\w-]+ (\^C(?=$)|\S)/],
}
