/** Random configurations of BGP and OSPF for FRRouting, each a few changes away from the previous one. */

import type { Random } from '../../../../test/helpers/random.ts'

/** Makes random choices and remembers them by name, so that consecutive configurations are similar. */
export class Choices {
  readonly #random: Random
  readonly #made = new Map<string, number>()

  constructor(random: Random) {
    this.#random = random
  }

  /** Forgets about `percent` per cent of the choices, so that `pick` makes them again. */
  change(percent: number): void {
    for (const name of this.#made.keys()) if (this.#random.chance(percent)) this.#made.delete(name)
  }

  pick<T>(name: string, values: readonly T[]): T | undefined {
    const index = this.#made.get(name) ?? this.#random.below(values.length)
    this.#made.set(name, index)
    return values[index % values.length]
  }

  /** Returns about three quarters of the names. */
  some(scope: string, names: readonly string[]): string[] {
    return names.filter((name) => this.pick(`${scope} ${name}`, [true, true, true, false]))
  }

  /** Returns about half of the settings, each in one of its variants, which are separated by `|`. */
  lines(scope: string, prefix: string, settings: readonly string[]): string[] {
    return settings.flatMap((setting) => {
      const variants = setting.split('|')
      const line = this.pick(`${scope} ${prefix} ${setting}`, [...variants, ...variants.map(() => null)])
      if (!line) return []
      return line.startsWith('no ') ? `no ${prefix}${line.slice(3)}` : `${prefix}${line}`
    })
  }
}

const PEER_SETTINGS = [
  'description transit|description old peer-group G1 member',
  'shutdown|shutdown message until Monday|shutdown message until Friday',
  // Without a count, FRRouting 8.4 shows a line that it does not accept itself
  'shutdown rtt 100 count 2|shutdown rtt 200 count 3',
  'password one|password two',
  'update-source lo|update-source 10.0.0.1',
  'timers 3 9|timers 5 15',
  'passive',
]
const PEER_FAMILY_SETTINGS = [
  'activate|no activate',
  'route-map M1 in|route-map M2 in',
  'next-hop-self',
  'maximum-prefix 100|maximum-prefix 200 80',
  'no send-community',
]
const FAMILY_SETTINGS = [
  'maximum-paths 2|maximum-paths 4',
  'maximum-paths ibgp 2|maximum-paths ibgp 4',
  'redistribute connected|redistribute connected route-map M1',
]
const ROUTE_MAP_SETTINGS = [
  'match ip address prefix-list P1|match ip address prefix-list P2',
  'match community C1|match community C1 exact-match',
  'set community 1:1|set community 1:1 1:2 additive|set community none',
  'set large-community 1:2:3|set large-community 1:2:4 additive',
]
const AREA_SETTINGS = [
  'stub|stub no-summary|nssa|nssa translate-always',
  'nssa no-summary',
  'nssa suppress-fa',
  'default-cost 5|default-cost 6',
  'range 10.1.0.0/16|range 10.1.0.0/16 cost 5|range 10.1.0.0/16 not-advertise|range 10.1.0.0/16 substitute 10.2.0.0/16',
  'filter-list prefix P1 in|filter-list prefix P2 in',
  'authentication|authentication message-digest',
]
const VIRTUAL_LINK_SETTINGS = [
  'virtual-link 10.0.0.2|virtual-link 10.0.0.2 hello-interval 5|virtual-link 10.0.0.2 dead-interval 60',
  'virtual-link 10.0.0.2 authentication message-digest',
]

/**
 * Yields the lines to type at an empty router. The router refuses some lines, such as those that make an area
 * both a stub and an NSSA.
 */
export function* generateRouting(random: Random): Generator<string[], never> {
  const choices = new Choices(random)
  for (;;) {
    const routeMaps = ['M1', 'M2'].flatMap((name) => [
      `route-map ${name} permit 10`,
      ...choices.lines(name, '', ROUTE_MAP_SETTINGS),
      'exit',
    ])
    yield [...routeMaps, ...generateBgp(choices), ...generateOspf(choices)]
    choices.change(15)
  }
}

function generateBgp(choices: Choices): string[] {
  const groups = choices.some('bgp', ['G1', 'G2'])
  const neighbours = choices.some('bgp', ['192.0.2.2', '192.0.2.3', '2001:db8::2'])
  const peers = [...groups, ...neighbours]
  const groupLines = groups.flatMap((name) => [
    `neighbor ${name} peer-group`,
    ...choices.lines('group', `neighbor ${name} `, ['remote-as 65010|remote-as external']),
  ])
  const neighbourLines = neighbours.flatMap((name) => {
    const group = choices.pick(`group of ${name}`, [null, ...groups])
    const hasOwnAs = !groupLines.some((line) => line.startsWith(`neighbor ${group} remote-as`))
    return [
      ...(hasOwnAs ? [`neighbor ${name} remote-as ${choices.pick(`AS of ${name}`, [65001, 65002])}`] : []),
      ...(group ? [`neighbor ${name} peer-group ${group}`] : []),
    ]
  })
  return [
    'router bgp 65000',
    ...choices.lines('bgp', 'bgp ', ['no default ipv4-unicast']),
    ...groupLines,
    ...neighbourLines,
    ...peers.flatMap((name) => choices.lines('bgp', `neighbor ${name} `, PEER_SETTINGS)),
    ...choices.lines('bgp', 'bgp listen ', ['range 198.51.100.0/24 peer-group G1']),
    ...['ipv4', 'ipv6'].flatMap((family) => [
      `address-family ${family} unicast`,
      ...choices.lines(family, '', FAMILY_SETTINGS),
      ...peers.flatMap((name) => choices.lines(family, `neighbor ${name} `, PEER_FAMILY_SETTINGS)),
      'exit',
    ]),
    'exit',
  ]
}

function generateOspf(choices: Choices): string[] {
  return [
    'router ospf',
    ...choices.lines('ospf', '', ['passive-interface default']),
    ...choices.lines('ospf', 'area 1 ', AREA_SETTINGS),
    ...choices.lines('ospf', 'area 2 ', VIRTUAL_LINK_SETTINGS),
    'exit',
    'interface eth0',
    ...choices.lines('eth0', 'ip ospf ', ['passive|no passive']),
    'exit',
  ]
}
