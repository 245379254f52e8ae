// Performs a call, and reports its progress.

import { ApiError } from '../api.ts'
import { hasChanged } from './chosen-file.tsx'
import { createFailure, describeResponse, type Failure, markAsUncertain, parseFailure } from './failure.ts'
import { type Call, send } from './request.ts'
import { StreamTail } from './stream-tail.ts'

export interface Outcome {
  readonly phase: 'waiting' | 'streaming' | 'done' | 'stopped' | 'failed'
  /** What was sent. */
  readonly call: Call
  /** Absent until there is a response. */
  readonly status?: string
  readonly seconds: number
  readonly text?: string
  /** The number of stream items received so far. */
  readonly items?: number
  /** The whole result, if it is bytes or too long to be shown. */
  readonly file?: Blob
  readonly failure?: Failure | null
}

/** Longer results are truncated for display. */
const MAX_TEXT_LENGTH = 100_000
/** The delay between reads of a stream. It keeps the page responsive, and throttles an endless stream. */
const READ_DELAY_MS = 50
/** The interval at which the duration of a running call is updated. */
const CLOCK_INTERVAL_MS = 250

const FILE_CHANGED = 'The file has changed or was removed since you chose it. Choose it again.'

type Report = (changes: Partial<Outcome>) => void

/** Sends a call, and passes each new state to `changed`. Never rejects. */
export async function performCall(
  call: Call,
  signal: AbortSignal,
  changed: (outcome: Outcome) => void,
): Promise<void> {
  const begin = performance.now()
  let outcome: Outcome = { phase: 'waiting', call, seconds: 0 }
  const report: Report = (changes) => {
    outcome = { ...outcome, seconds: (performance.now() - begin) / 1000, ...changes }
    changed(outcome)
  }
  report({})

  const clock = setInterval(() => report({}), CLOCK_INTERVAL_MS)
  try {
    if (call.missingArgument !== undefined)
      report({
        phase: 'failed',
        failure: createFailure(
          `The array lacks the required argument '${call.missingArgument}'. Add a value for it.`,
        ),
      })
    else if (call.body instanceof File && (await hasChanged(call.body, signal)))
      report({ phase: 'failed', failure: createFailure(FILE_CHANGED) })
    else await readResponse(await send(call, signal), report)
  } catch (error) {
    if (!signal.aborted) report({ phase: 'failed', failure: describeError(error, outcome) })
    else if (outcome.status !== undefined) report({ phase: 'stopped' })
    else report({ phase: 'stopped', failure: markAsUncertain(createFailure('The page has stopped waiting')) })
  } finally {
    clearInterval(clock)
  }
}

/** Replaces the browser's own message, such as "Failed to fetch". */
function describeError(error: unknown, { status }: Outcome): Failure {
  if (error instanceof ApiError) return createFailure(error.message)
  if (status === undefined) return markAsUncertain(createFailure('The gateway has not responded'))
  return createFailure('The connection to the gateway was lost, so the result is incomplete.')
}

async function readResponse(response: Response, report: Report): Promise<void> {
  report({ status: `${response.status} ${response.statusText}`.trim() })
  const type = response.headers.get('content-type') ?? ''
  if (response.body && type.startsWith('application/x-ndjson')) return readStream(response.body, report)

  const file = await response.blob()
  const content = type === 'application/octet-stream' ? { file } : await readContent(file)
  if (response.ok) report({ phase: 'done', ...content })
  else report({ phase: 'failed', failure: describeResponse(response.status, content.text ?? ''), ...content })
}

async function readStream(body: NonNullable<Response['body']>, report: Report): Promise<void> {
  const reader = body.getReader()
  const decoder = new TextDecoder()
  const tail = new StreamTail()
  report({ phase: 'streaming', items: 0 })

  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    tail.add(decoder.decode(read.value, { stream: true }))
    report({ items: tail.count, text: tail.lines.join('\n') })
    if (tail.failure !== null) {
      report({ phase: 'failed', failure: parseFailure(tail.failure) ?? createFailure(tail.failure) })
      return reader.cancel().catch(() => undefined)
    }
    await new Promise((resolve) => setTimeout(resolve, READ_DELAY_MS))
  }
  report({ phase: 'done' })
}

async function readContent(file: Blob): Promise<Partial<Outcome>> {
  const isLarge = file.size > 10 * MAX_TEXT_LENGTH
  const text = isLarge ? await file.slice(0, MAX_TEXT_LENGTH).text() : indentJson(await file.text())
  return isLarge || text.length > MAX_TEXT_LENGTH
    ? { text: `${text.slice(0, MAX_TEXT_LENGTH)}…`, file }
    : { text }
}

/** Pretty-prints JSON. Other text, such as a reverse proxy's error page, is returned unchanged. */
function indentJson(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text), null, 2)
  } catch {
    return text
  }
}
