// Performs a call, and reports its progress.

import { toError } from '../api.ts'
import { type Call, send } from './request.ts'
import { StreamTail } from './stream-tail.ts'

export interface Outcome {
  readonly phase: 'waiting' | 'streaming' | 'done' | 'stopped' | 'failed'
  /** Absent until there is a response. */
  readonly status?: string
  readonly seconds: number
  readonly text?: string
  /** The number of stream items received so far. */
  readonly items?: number
  /** The whole result, if it is bytes or too long to be shown. */
  readonly file?: Blob
  /** The reason why the response is missing or incomplete. */
  readonly error?: string
}

/** Longer results are truncated for display. */
const MAX_TEXT_LENGTH = 100_000
/** The delay between reads of a stream. It keeps the page responsive, and throttles an endless stream. */
const READ_DELAY_MS = 50

type Report = (changes: Partial<Outcome>) => void

/** Sends a call, and passes each new state to `changed`. Never rejects. */
export async function performCall(
  call: Call,
  signal: AbortSignal,
  changed: (outcome: Outcome) => void,
): Promise<void> {
  const begin = performance.now()
  let outcome: Outcome = { phase: 'waiting', seconds: 0 }
  const report: Report = (changes) => {
    outcome = { ...outcome, seconds: (performance.now() - begin) / 1000, ...changes }
    changed(outcome)
  }
  report({})
  try {
    const response = await send(call, signal)
    report({ status: `${response.status} ${response.statusText}`.trim() })
    const type = response.headers.get('content-type') ?? ''
    if (response.body && type.startsWith('application/x-ndjson')) await readStream(response.body, report)
    else {
      const file = await response.blob()
      const seconds = (performance.now() - begin) / 1000
      const content = type === 'application/octet-stream' ? { file } : await readContent(file)
      report({ phase: response.ok ? 'done' : 'failed', seconds, ...content })
    }
  } catch (error) {
    report(signal.aborted ? { phase: 'stopped' } : { phase: 'failed', error: toError(error).message })
  }
}

async function readStream(body: NonNullable<Response['body']>, report: Report): Promise<void> {
  const [reader, decoder, tail] = [body.getReader(), new TextDecoder(), new StreamTail()]
  report({ phase: 'streaming', items: 0 })
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    tail.add(decoder.decode(read.value, { stream: true }))
    report({ items: tail.count - Number(tail.hasFailed), text: tail.lines.join('\n') })
    await new Promise((resolve) => setTimeout(resolve, READ_DELAY_MS))
  }
  report(
    tail.hasFailed
      ? { phase: 'failed', error: 'The stream has failed; see its last line.' }
      : { phase: 'done' },
  )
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
