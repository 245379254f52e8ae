/**
 * The messages between the processes, and their frames.
 *
 *   ventilator to worker:  file number, 'more' or 'last', bytes    one part of a file
 *                          'end'                                   there are no more files
 *   worker to sink:        worker number, 'ready'                  the first message of a worker
 *                          worker number, 'part'                   acknowledges a part of a file
 *                          worker number, 'done', file number, digest, lines, bytes
 *
 * A worker replies to every message except 'end', so the ventilator knows each worker's backlog. The main
 * process uses asynchronous sockets, whose messages are arrays of frames; the workers use the namespaces.
 */
import { zframe, zmsg, type zsocket, zstr } from 'czmq'

/** A part of a file. All parts of a file are sent in order to the same worker. */
export interface Part {
  file: number
  last: boolean
  content: Uint8Array
}

/** The digest and counts of one file. */
export interface Result {
  file: number
  /** SHA-256, in hexadecimal. */
  digest: string
  /** The number of newline characters, as `wc -l` counts them. */
  lines: number
  bytes: number
}

/** A message from a worker to the sink. */
export type Answer = { worker: number } & ({ kind: 'ready' | 'part' } | { kind: 'done'; result: Result })

/** The message that tells a worker that there are no more files. */
export const END = 'end'

/** Encodes a file part as frames. */
export function encodePart({ file, last, content }: Part): (number | string | Uint8Array)[] {
  return [file, last ? 'last' : 'more', content]
}

/** Receives the next file part or the end message. Returns `null` if a signal interrupts the call. */
export function receivePart(jobs: zsocket.Zsocket): Part | typeof END | null {
  const message = zmsg.recv(jobs)
  if (message === null) return null
  try {
    const [first, order, frame] = [zmsg.popstr(message), zmsg.popstr(message), zmsg.first(message)]
    if (first === END) return END
    return frame && { file: Number(first), last: order === 'last', content: zframe.data(frame) }
  } finally {
    zmsg.destroy(message)
  }
}

export function sendAnswer(results: zsocket.Zsocket, answer: Answer): void {
  const { worker, kind } = answer
  zstr.sendx(results, String(worker), kind, ...(answer.kind === 'done' ? encodeResult(answer.result) : []))
}

function encodeResult({ file, digest, lines, bytes }: Result): string[] {
  return [String(file), digest, String(lines), String(bytes)]
}

/** Decodes a worker's message. Returns `null` if it is malformed. */
export function decodeAnswer(message: Buffer[]): Answer | null {
  const [worker, kind, file, digest = '', lines, bytes] = message.map(String)
  if (kind === 'ready' || kind === 'part') return { worker: Number(worker), kind }
  if (kind !== 'done') return null
  return {
    worker: Number(worker),
    kind,
    result: { file: Number(file), digest, lines: Number(lines), bytes: Number(bytes) },
  }
}
