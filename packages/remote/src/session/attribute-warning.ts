// While the kind of `proxy.member` is unknown, `proxy.member.length` is the local function's. That is right for a
// method and wrong for an attribute, so this module remembers such reads until the peer has reported the kind.

import { runDetached } from '../common/async-scope.ts'
import { warnOnce } from '../common/warn-once.ts'
import type { CallOptions, Route } from './route.ts'

/** The maximum number of routes that wait for a report. Beyond it, the oldest is forgotten. */
const MAX_WAITING_ROUTES = 1000

interface LocalRead {
  readonly property: string
  /** Whether the program has called the member since, which shows that it is a method. */
  wasCalled(): boolean
}

interface LocalReads {
  /** The first property that was read from each member. */
  readonly properties: Map<string, LocalRead>
  readonly options: CallOptions
  /** The names of the attributes, if the peer had to be asked for them. Empty until it replies. */
  attributes?: readonly string[]
}

const readsByRoute = new WeakMap<Route, LocalReads>()
const waitingRoutes = new Set<WeakRef<Route>>()

/** Records that a property of a member of unknown kind was read from the local function. */
export function noteLocalRead(route: Route, member: string, read: LocalRead, { token }: CallOptions): void {
  let reads = readsByRoute.get(route)
  if (!reads) {
    reads = { properties: new Map(), options: token === undefined ? {} : { token } }
    readsByRoute.set(route, reads)
    const [oldest] = waitingRoutes.add(new WeakRef(route))
    if (oldest && waitingRoutes.size > MAX_WAITING_ROUTES) waitingRoutes.delete(oldest)
  }
  if (reads.properties.has(member)) return
  reads.properties.set(member, read)
  checkLocalReads(route)
}

/**
 * Warns if a recorded read has turned out to be wrong. Call it when a route may have learnt its members.
 * Without `route`, it checks all routes.
 */
export function checkLocalReads(route?: Route): void {
  if (route ? !readsByRoute.has(route) : waitingRoutes.size === 0) return
  runDetached(() => queueMicrotask(route ? () => check(route) : checkAll))
}

function checkAll(): void {
  for (const each of waitingRoutes) {
    const route = each.deref()
    if (route) check(route)
    else waitingRoutes.delete(each)
  }
}

function check(route: Route): void {
  const reads = readsByRoute.get(route)
  if (!reads?.properties.size) return
  for (const [member, { property, wasCalled }] of reads.properties) {
    const kind = reads.attributes?.includes(member) ? 'attribute' : route.getMemberKind?.(member)
    if (kind || wasCalled()) reads.properties.delete(member)
    // A getter that returns a method is reported as an attribute
    if (kind === 'attribute' && !wasCalled()) warnOfLocalRead(member, property)
  }
  if (!reads.attributes && reads.properties.size > 0) requestAttributes(route, reads)
}

/** Asks a peer that reports no members. If the request fails, the kinds stay unknown. */
function requestAttributes(route: Route, reads: LocalReads): void {
  try {
    const description = route.describeUnreported?.(reads.options)
    if (!description) return
    reads.attributes = []
    description
      .then(({ attributes }) => {
        if (Array.isArray(attributes)) reads.attributes = attributes
        check(route)
      })
      .catch(() => undefined)
  } catch {
    reads.attributes = []
  }
}

function warnOfLocalRead(member: string, property: string): void {
  warnOnce(
    `'${property}' was read from a local function, because the peer has not reported whether the proxy's member is a method or an attribute. For an attribute, write (await proxy.member).${property}`,
    {
      type: 'AttributeWarning',
      code: 'CZMQ_REMOTE_LOCAL_PROPERTY',
      detail: `The peer has now reported that ${JSON.stringify(member)} is an attribute.\nFurther cases are not reported.`,
    },
  )
}
