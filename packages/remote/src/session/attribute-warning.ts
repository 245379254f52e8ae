// While the kind of `proxy.member` is unknown, `proxy.member.length` is the local function's. That is right for a
// method and wrong for an attribute, so this module remembers such reads until the peer has reported the kind.
// It does the same for writes, such as `proxy.member.limit = 5`.

import { warnOnce } from '../../../shared/src/warn-once.ts'
import { runDetached } from '../common/async-scope.ts'
import { describeLocalWrite, type LocalUse } from './member.ts'
import type { CallOptions, Route } from './route.ts'

/** The maximum number of routes that wait for a report. Beyond it, the oldest is forgotten. */
const MAX_WAITING_ROUTES = 1000

interface LocalReads {
  /** The first property that was used of each member. */
  readonly properties: Map<string, LocalUse>
  readonly options: CallOptions
  /** The names of the attributes, if the peer had to be asked for them. Empty until it replies. */
  attributes?: readonly string[]
}

const readsByRoute = new WeakMap<Route, LocalReads>()
const waitingRoutes = new Set<WeakRef<Route>>()

/** Records that a property of a member of unknown kind was read or written on the local function. */
export function noteLocalUse(route: Route, member: string, use: LocalUse, { token }: CallOptions): void {
  let reads = readsByRoute.get(route)
  if (!reads) {
    reads = { properties: new Map(), options: token === undefined ? {} : { token } }
    readsByRoute.set(route, reads)
    const [oldest] = waitingRoutes.add(new WeakRef(route))
    if (oldest && waitingRoutes.size > MAX_WAITING_ROUTES) waitingRoutes.delete(oldest)
  }
  if (reads.properties.has(member)) return
  reads.properties.set(member, use)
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
  for (const [member, { type, property, wasCalled }] of reads.properties) {
    const kind = reads.attributes?.includes(member) ? 'attribute' : route.getMemberKind?.(member)
    if (kind || wasCalled()) reads.properties.delete(member)
    // A getter that returns a method is reported as an attribute
    if (kind !== 'attribute' || wasCalled()) continue
    if (type === 'read') warnOfLocalRead(member, property)
    else warnOfLocalWrite(property)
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

function warnOfLocalWrite(property: string): void {
  warnOnce(describeLocalWrite(property), {
    type: 'AttributeWarning',
    code: 'CZMQ_REMOTE_LOCAL_PROPERTY',
    key: 'write',
  })
}
