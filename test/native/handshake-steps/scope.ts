// Lists the cells. A cell is one event, at one step of the first connection of one client, in one setup.

const AXES = {
  /** `classes` uses `curveServer` and `Authenticator`; `namespaces` uses `zsock` and `zauth`. */
  api: ['classes', 'namespaces'],
  mechanism: ['CURVE', 'PLAIN', 'NULL'],
  /** `up`: the client pushes. `down`: the server pushes. `echo`: a DEALER and a ROUTER. */
  flow: ['up', 'down', 'echo'],
  /** What the server does. */
  link: ['binds', 'connects'],
  transport: ['tcp', 'ipc', 'ws'],
  /** With `files`, the allowed keys are in a directory, and the passwords in a file. */
  extra: ['basic', 'heartbeats', 'files'],
} as const

export type Setup = { readonly [Axis in keyof typeof AXES]: (typeof AXES)[Axis][number] }

/** At first, Ada is allowed, and Eve is not. */
export type ClientName = 'ada' | 'eve'

/**
 * To quit is to close with a linger of 0. To rejoin is to disconnect and connect, or to unbind and bind. A sender
 * that exits calls `process.exit`; one that ends has nothing left to do.
 */
const EVENTS = [
  'end',
  'reset',
  'clientCloses',
  'clientRestarts',
  'clientIsSwapped',
  'clientRejoins',
  'serverCloses',
  'serverRestarts',
  'serverRejoins',
  'otherJoins',
  'keyIsToggled',
  'eventsAreUsed',
  'heartbeatExpires',
  'authenticatorIsReplaced',
  'authenticatorCloses',
  'garbageIsCollected',
  'senderExits',
  'senderEnds',
] as const

export type EventName = (typeof EVENTS)[number]

export interface CellPlan {
  readonly setup: Setup
  readonly event: EventName
  readonly first: ClientName
  /**
   * Where the relay holds the connection: the sender (`c` or `s`), the unit, and how many of the unit's bytes have
   * passed. At `zap.early` and `zap.late`, a handler decides before or after the next connection begins.
   */
  readonly step: string
}

/** The commands in their order. The server decides just before the one at `verdict`, and rejects with ERROR instead. */
const HANDSHAKES = {
  CURVE: { commands: ['c.HELLO', 's.WELCOME', 'c.INITIATE', 's.READY'], verdict: 3 },
  PLAIN: { commands: ['c.HELLO', 's.WELCOME', 'c.INITIATE', 's.READY'], verdict: 1 },
  NULL: { commands: ['s.READY', 'c.READY'], verdict: 0 },
}

const GREETING_STEPS = ['c.greeting.0', 's.greeting.10', 'c.greeting.32']
const FRAME_STEPS = ['frame1.0', 'frame2.0', 'frame2.5', 'frame3.0']
const HEARTBEAT_STEPS = ['heartbeat1.0', 'heartbeat1.1', 'heartbeat2.0']

/** The setups that also run with other transports, heartbeats and files. */
const VARIED_SETUPS =
  /^(classes CURVE (up binds|down|echo)|classes (PLAIN up|NULL echo) binds|namespaces (CURVE up|PLAIN echo|NULL up) binds)/
const VARIATIONS = / (tcp heartbeats|tcp files|ipc basic|ws basic|ws heartbeats)$/

export const DEFAULT_SETUPS = [
  'classes CURVE up binds tcp heartbeats',
  'classes CURVE down connects tcp files',
  'classes NULL echo binds ipc basic',
  'namespaces PLAIN echo binds ws basic',
]

export const ALL_SETUPS = Object.values(AXES)
  .reduce<string[]>(
    (names, axis) => names.flatMap((name) => axis.map((value) => `${name} ${value}`.trim())),
    [''],
  )
  .filter((name) => !/NULL.*(connects|files)/.test(name))
  .filter(
    (name) =>
      name.endsWith('tcp basic') ||
      DEFAULT_SETUPS.includes(name) ||
      (VARIED_SETUPS.test(name) && VARIATIONS.test(name)),
  )

/** Parses a name of {@link ALL_SETUPS}. */
export function parseSetup(name: string): Setup {
  const values = name.split(' ')
  return Object.fromEntries(Object.keys(AXES).map((axis, index) => [axis, values[index]])) as Setup
}

export function listEvents({ mechanism, transport, extra }: Setup): EventName[] {
  return EVENTS.filter((event) => {
    if (event === 'reset') return transport !== 'ipc'
    if (event === 'heartbeatExpires') return extra === 'heartbeats'
    // Without a mechanism, a server cannot tell two local clients apart
    return mechanism !== 'NULL' || !['clientIsSwapped', 'otherJoins', 'keyIsToggled'].includes(event)
  })
}

export function listCells(setup: Setup, event: EventName): CellPlan[] {
  const { commands, verdict } = HANDSHAKES[setup.mechanism]
  const canHaveHandler = setup.api === 'classes' && !(isExit(event) && setup.flow === 'down')
  const opening = [...GREETING_STEPS, ...(canHaveHandler ? ['zap.early', 'zap.late'] : [])]
  const plan = (first: ClientName, steps: string[]) => steps.map((step) => ({ setup, event, first, step }))
  if (event === 'heartbeatExpires') return plan('ada', stepsAfterHandshake(setup))
  const accepted = plan('ada', [...opening, ...stepsOf(commands), ...stepsAfterHandshake(setup)])
  if (setup.mechanism === 'NULL' && !canHaveHandler) return accepted
  return [...accepted, ...plan('eve', [...opening, ...stepsOf([...commands.slice(0, verdict), 's.ERROR'])])]
}

function stepsOf(commands: string[]): string[] {
  return commands.flatMap((command) => [`${command}.0`, `${command}.5`])
}

function stepsAfterHandshake({ flow, extra }: Setup): string[] {
  const from = (senders: string[], steps: string[]) =>
    senders.flatMap((each) => steps.map((step) => `${each}.${step}`))
  return [
    ...from({ up: ['c'], down: ['s'], echo: ['c', 's'] }[flow], FRAME_STEPS),
    ...from(extra === 'heartbeats' ? ['c', 's'] : [], HEARTBEAT_STEPS),
  ]
}

export function isExit(event: EventName): boolean {
  return event === 'senderExits' || event === 'senderEnds'
}

export function hasHandler({ step }: CellPlan): boolean {
  return step.startsWith('zap')
}

/** Whether the connection has no messages until it is held. */
export function isIdle({ step }: CellPlan): boolean {
  return step.includes('heartbeat')
}

/** Whether the server cannot have asked its authenticator when the connection is held. */
export function isBeforeDecision({ setup, step }: CellPlan): boolean {
  const { commands, verdict } = HANDSHAKES[setup.mechanism]
  if (setup.mechanism === 'NULL') return step.startsWith('c.greeting')
  return ['greeting', ...commands.slice(0, verdict)].some((unit) => step.includes(unit))
}
