import type { Grammar } from '../../config/grammar.ts'
import {
  appended,
  areaShort,
  definitions,
  lists,
  misplaced,
  short,
  sideEffects,
  single,
  switchport,
  together,
} from './ios-family-grammar.ts'

/** The grammar of Arista EOS, based on its manual. */
export const aristaEosGrammar: Grammar = {
  misplaced,
  implied: [/^no shutdown$/, /^no (ip address|aaa root|enable password)$/],
  lasting: [
    /^interface (?!(Vlan|Loopback|Tunnel|Port-Channel|Vxlan|profile |defaults)|\S+\.\d+$)/i,
    /^(vlan 1|(system )?control-plane|management (console|ssh|telnet))$/,
  ],
  resets: [
    { line: /^vrf (forwarding )?\S+$/, lost: /^(ip address|ipv6 address|ip virtual-router address) / },
    switchport,
  ],
  sideEffects,
  single: [
    ...single,
    /^(boot system|service routing protocols model|transceiver qsfp default-mode|aaa root) /,
  ],
  short: [...short, areaShort, /^\d+(?= remark )/, /^seq \d+(?= (permit|deny) )/],
  owners: [
    /^(neighbor \S+) (?:peer[ -]group(?: (\S+))?$|remote-as )/,
    /^(ip address) (?!virtual |.* secondary$)/,
    /^(username \S+) (?!ssh-?key )/,
  ],
  definitions,
  ordered: [/^(ip|ipv6|mac) access-list /],
  appended: [...appended, /^(ip|ipv6) prefix-list \S+(?= (permit|deny) )/],
  together,
  lists,
  text: [{ start: /^banner (login|motd)$/, end: /^EOF$/ }],
}
