/** The grammar rules that Cisco IOS, NX-OS and Arista EOS share. */

import type { Grammar } from '../../config/grammar.ts'

/**
 * Lines that are mistakes at the top level: pasted prompts and error messages, other vendors' syntax, and
 * lines that have lost their indentation.
 */
export const misplaced: readonly RegExp[] = [
  /^[^a-z\d]/i,
  / \{$/,
  /^\S+[#>]/,
  /^((set|delete|show) |conf(igure)? t)/,
  /^(no )?(description|ip address(?! virtual)|ipv6 address|neighbor|network|match|permit|deny|remote-as|channel-group|name) /,
  /^(no )?(shutdown|switchport|switchport (mode|access|trunk) .*)$/,
]

/** The settings that occur once per block on all three platforms. */
export const single: readonly RegExp[] = [
  /^(hostname|description) /,
  /^banner [\w-]+/,
  /^ip address (?!.* secondary\b)/,
  /^(bandwidth|delay) (?=\d)/,
  /^(duplex|encapsulation|mtu|speed|exec-timeout) /,
  /^name (?=\S+$)/,
  /^switchport (mode|access vlan|voice vlan|trunk native vlan|trunk allowed vlan) /,
  /^ip access-group (?=\S+ in$)/,
  /^ip access-group (?=\S+ out$)/,
  /^neighbor \S+ (remote-as|description|password|update-source) /,
  /^neighbor \S+ shutdown\b/,
  /^neighbor \S+ (route-map|prefix-list|filter-list|distribute-list) (?=\S+ in$)/,
  /^neighbor \S+ (route-map|prefix-list|filter-list|distribute-list) (?=\S+ out$)/,
  /^(bgp )?router-id /,
  /^snmp-server (contact|location) /,
  /^spanning-tree (mode|vlan \d+ (priority|hello-time|forward-time|max-age)) /,
  // A line with the same keywords replaces the password. Any other change removes the user and adds it again
  /^username \S+ (?=privilege \d+ (role \S+ )?secret )/,
  /^username \S+ (?=privilege \d+ password )/,
  /^username \S+ (role \S+ )?(secret|password) (?!.* role )/,
  /^enable (secret|password) (level \d+ |(?!level ))/,
]

/** The lines that all three platforms remove by their keywords alone. */
export const short: readonly RegExp[] = [
  /^(description|exec-timeout|snmp-server (contact|location))(?= )/,
  /^name(?= \S+$)/,
  /^banner [\w-]+/,
  /^enable (secret|password)( level \d+)?(?= )/,
  /^\d+(?= (permit|deny) )/,
]

/** Named objects that other lines refer to. Each kind may refer to the kinds listed before it. */
export const definitions: readonly RegExp[] = [
  /^feature (\S+)/,
  // This pattern captures no name, so obsolete VLANs and VRFs are removed first instead of last. That order
  // lets a new VLAN or VRF reuse the name or route distinguisher
  /^(?:vlan \d+|(?:vrf definition|vrf context|vrf instance|ip vrf) \S+)$/,
  /^(?:object-group (?:ipv6 address|ip address|ip port|\S+)|time-range) (\S+)/,
  /^(?:ip access-list(?: standard| extended)?|access-list) (?!logging|log-update|persistent|resequence)(\S+)/,
  /^ipv6 access-list (?:standard )?(\S+)/,
  /^mac access-list (?:extended )?(\S+)/,
  /^((?:ip|ipv6) prefix-list \S+)/,
  /^ip as-path access-list (\S+)/,
  /^ip (?:ext|large-)?community-list (?:standard |expanded |regexp )?(\S+)/,
  /^class-map (?:.* )?(\S+)$/,
  /^policy-map (?:.* )?(\S+)$/,
  /^route-map (\S+)/,
]

/** Unnumbered lists in which the first matching entry wins. */
export const together: readonly RegExp[] = [
  /^switchport trunk allowed vlan/,
  /^ip as-path access-list \S+(?= (permit|deny) )/,
  /^ip (ext|large-)?community-list (standard |expanded |regexp )?\S+(?= (permit|deny) )/,
]

/** Lines whose order matters, such as a policy's classes and servers that are tried in turn. */
export const appended: readonly RegExp[] = [
  /^class(?= )/,
  /^server(?=(-private)? )/,
  /^((tacacs|radius)-server host|boot system)(?= )/,
  /^ip (name-server|domain[ -]list)( vrf \S+)?(?= )/,
]

/** Lines with a list of VLANs. */
export const lists: readonly RegExp[] = [
  /^vlan (configuration )?(?=\d)/,
  /^(no )?(spanning-tree vlan(-id)?|ip dhcp snooping vlan|ip arp inspection vlan) (?=\d)/,
]

/** Switching an interface between switched and routed mode drops the settings of the previous mode. */
export const switchport: NonNullable<Grammar['resets']>[number] = {
  line: /^(no )?switchport$/,
  lost: /^(switchport |vrf |ip vrf forwarding |ip(v6)? address )/,
}

/**
 * Matches the part of an OSPF `area` line before its options. To remove the line, `no` must be followed
 * by this part only. For example, `no area 1 stub no-summary` would remove only `no-summary`.
 */
export const areaShort: RegExp = /^area \S+ (stub|nssa|range \S+( [\d.]+)?(?= ))/

/**
 * The side effects of commands for BGP neighbours and OSPF areas. FRRouting's grammar also uses this list.
 */
export const sideEffects: NonNullable<Grammar['sideEffects']> = [
  // A neighbour inherits the address families of its peer group when it joins the group, and again whenever
  // the group's families change
  {
    command: /^(neighbor \S+) (?:interface (?:v6only )?)?peer[ -]group \S+$/,
    lost: /^(?:no )?(neighbor \S+) activate$/,
  },
  { command: /^(?:no )?(neighbor \S+) activate$/, lost: /^(?:no )?(neighbor \S+) activate$/ },
  { command: /^no neighbor (\S+)$/, lost: /^bgp listen range \S+ peer-group (\S+)/ },
  { command: /^no (area \S+) (?:stub|nssa)$/, lost: /^(area \S+) / },
]
