import { fileURLToPath } from 'node:url'
import { writeToStderr } from '../common/stderr.ts'
import { setExitMessage } from '../raw/closing/worker-cleanup.ts'
import { ownUrl } from '../raw/library/own-file.ts'
import { setFirstExitStep } from './exit-hook.ts'

/** An object that is reported if it still exists at exit. */
interface Reportable {
  readonly kind: { readonly name: string }
  readonly place: string
}

/** Handles of one class that were created at the same line of the program. */
export interface HandleReport {
  /** The CZMQ class, for example `'zframe'`. */
  readonly kind: string
  /** The stack trace of their creation, innermost call first. */
  readonly place: string
  /** The number of handles. */
  readonly count: number
}

/** The result of {@link diagnostics}. */
export interface Diagnostics {
  /** Whether `CZMQ_DEBUG=handles` is set in the environment. If not, `open` and `leaked` are empty. */
  readonly debugging: boolean
  /** How many C objects JavaScript owns in this thread, by CZMQ class. */
  readonly live: Readonly<Record<string, number>>
  /** The handles that are neither destroyed nor taken, largest count first. */
  readonly open: readonly HandleReport[]
  /**
   * The handles that were garbage-collected without being destroyed since the thread started, largest count
   * first.
   */
  readonly leaked: readonly HandleReport[]
}

const isEnabled = (process.env.CZMQ_DEBUG ?? '').split(',').includes('handles')
/** The number of stack frames that are recorded for each handle. */
const STACK_DEPTH = 5
/**
 * The open handles. In a worker, each has a report that is printed if the worker is terminated; the value is
 * the function that cancels that report.
 */
const openHandles = new Map<Reportable, (() => void) | null>()
const leaks = new Map<string, HandleReport>()
let isListenerInstalled = false

/** Whether handles record where they were created, as `CZMQ_DEBUG=handles` requests. */
export function isDebugging(): boolean {
  return isEnabled
}

/** Returns the current stack trace, without the lines of this package and of Node. */
export function captureCreationStack(): string {
  const lines = captureStack().split('\n').slice(1)
  const own = new URL(ownUrl.endsWith('/raw/library/own-file.ts') ? '../..' : '.', ownUrl)
  const skipped = [own.href, fileURLToPath(own), '(node:', ' node:', '(<anonymous>)']
  const found = lines.filter((line) => !skipped.some((each) => line.includes(each)))
  return (found.length > 0 ? found : lines.slice(-1))
    .slice(0, STACK_DEPTH)
    .map((line) => line.trim())
    .join('\n')
}

/** Returns a stack trace that is deep enough to include the program's own calls. */
function captureStack(): string {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 30
  try {
    return new Error().stack ?? ''
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}

/** Reports a handle that was collected although it was not destroyed. */
export function reportLeak({ kind: { name: kind }, place }: Reportable): void {
  countHandle(leaks, kind, place)
  writeToStderr(formatReport(`a ${kind} was garbage-collected without being destroyed`, place))
}

/** Records an open handle, which is reported if it is still open at exit. */
export function recordOpened(handle: Reportable): void {
  const { kind, place } = handle
  openHandles.set(
    handle,
    setExitMessage(formatReport(`a ${kind.name} was still open when its worker was terminated`, place)),
  )
  if (isListenerInstalled) return
  isListenerInstalled = true
  setFirstExitStep(() => {
    for (const [{ kind, place }, clearMessage] of openHandles) {
      clearMessage?.()
      writeToStderr(formatReport(`a ${kind.name} is still open at exit`, place))
    }
  })
}

/** Forgets a handle that was destroyed, taken or garbage-collected. */
export function recordClosed(handle: Reportable): void {
  openHandles.get(handle)?.()
  openHandles.delete(handle)
}

function formatReport(what: string, place: string): string {
  return `czmq: ${what}. It was made ${place.replaceAll('\n', '\n    ')}\n`
}

/** Returns the open handles and the leaked ones. */
export function collectHandleReports(): Pick<Diagnostics, 'debugging' | 'open' | 'leaked'> {
  const found = new Map<string, HandleReport>()
  for (const { kind, place } of openHandles.keys()) countHandle(found, kind.name, place)
  return { debugging: isEnabled, open: sortByCount(found), leaked: sortByCount(leaks) }
}

function countHandle(found: Map<string, HandleReport>, kind: string, place: string): void {
  const key = `${kind} ${place}`
  found.set(key, { kind, place, count: (found.get(key)?.count ?? 0) + 1 })
}

function sortByCount(found: Map<string, HandleReport>): HandleReport[] {
  return [...found.values()].sort((one, other) => other.count - one.count)
}
