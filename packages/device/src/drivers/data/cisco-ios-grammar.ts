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

/**
 * The grammar of Cisco IOS and IOS XE, based on their command references. Most lines are removed by `no` and
 * the whole line.
 */
export const ciscoIosGrammar: Grammar = {
  ignored: [
    /^(Building|Current) configuration/,
    /^(Using \d+ out of \d+ bytes|Load for five secs|Time source is|No time source)/,
    /^version \d/,
    /^boot-(start|end)-marker$/,
    /^ntp clock-period /,
  ],
  generated: [/^crypto (pki|ca) certificate (chain|pool)/],
  misplaced,
  implied: [/^no shutdown$/, /^no ip address$/],
  // Physical interfaces and other built-in objects cannot be removed
  lasting: [
    /^interface (?!(Vlan(?!1$)|Loopback|Tunnel|Port-channel|BDI|BVI|Dialer|Virtual-|Multilink|nve)|\S+\.\d+( |$))/i,
    /^(line|controller) /,
    /^(control-plane|redundancy)$/,
    /^vlan (1|100[2-5])$/,
    /^license udi /,
  ],
  resets: [
    { line: /^(ip )?vrf forwarding /, lost: /^(ip address|ip unnumbered|ipv6 address|ipv6 enable)\b/ },
    switchport,
  ],
  sideEffects,
  single: [
    ...single,
    /^transport (input|output|preferred) /,
    /^(ip )?vrf forwarding /,
    /^(aaa authentication (banner|fail-message)|macro name \S+)/,
  ],
  short: [
    ...short,
    areaShort,
    /^transport (input|output|preferred)(?= )/,
    /^(aaa authentication (banner|fail-message)|(vacant|refuse)-message)(?= )/,
  ],
  owners: [
    /^(neighbor \S+) (?:peer-group(?: (\S+))?$|remote-as )/,
    /^(area \S+ virtual-link \S+)/,
    // The primary address cannot be removed before the secondary ones
    /^(ip address) (?!.* secondary$)/,
    /^(username \S+) /,
    // An access list entry and its remarks share a sequence number, so removing the entry removes them too
    /^(\d+) (?:permit|deny) /,
  ],
  definitions,
  ordered: [/^(ip|ipv6|mac) access-list /],
  appended,
  // Removing any entry of a numbered access list removes the whole list
  together: [/^access-list \d+/, ...together],
  numbered: [/^(ip|ipv6) prefix-list \S+(?= (seq \d+ )?(permit|deny) )/],
  lists,
  spans: [/^line (vty |tty )?(?=\d+( \d+)?$)/],
  text: [
    /^(?:banner [\w-]+|aaa authentication (?:banner|fail-message)|(?:vacant|refuse)-message) (\^C|\S)/,
    /^(?:menu \S+ (?:title|prompt)|ip (?:admission|auth-proxy) auth-proxy-banner (?:ftp|http|telnet)) (\^C|[^\w\s])/,
    { start: /^macro name \S+$/, end: /^@$/ },
  ],
}
