/** Files travel between an agent and its client by callbacks. An agent never reads or writes a file of its own machine for a client. */

import { call } from '@czmq/remote'
import type { Device } from '../device/device.ts'
import { checkTransfer, copierOf } from '../device/files.ts'
import type { End } from '../device/transfer.ts'
import { checkName } from '../transfer/names.ts'
import type { Sink, Source, TransferOptions, TransferProgress, Transferred } from '../transfer/types.ts'

/** A transfer as a client asks for it. */
export interface SentTransfer extends Pick<TransferOptions, 'protocol' | 'checksum' | 'timeout'> {
  readonly remote: string
  readonly source?: Source
  readonly sink?: Sink
  readonly progress?: (progress: TransferProgress) => void
}

/** What an agent returns for it. */
export type Sent = Omit<Transferred, 'local'>

/**
 * Lets an agent copy a file of this machine. What fails here, such as a full disk or the caller's `progress`, ends the transfer and is
 * thrown as it is.
 */
export async function askToCopy(
  ask: (sent: SentTransfer, signal: AbortSignal) => Promise<Sent>,
  end: End,
  { remote, signal, progress, ...options }: TransferOptions & { remote: string },
): Promise<Sent> {
  const controller = new AbortController()
  const failures: unknown[] = []
  const abort = () => controller.abort()
  const watched =
    <Args extends unknown[], T>(work: (...args: Args) => T | Promise<T>) =>
    async (...args: Args): Promise<T> => {
      try {
        return await work(...args)
      } catch (error) {
        failures.push(error)
        abort()
        throw error
      }
    }
  const own =
    'sink' in end
      ? { sink: watched(end.sink) }
      : { source: { ...end.source, read: watched(end.source.read) } }
  const report = progress && watched(progress)
  if (signal?.aborted) abort()
  signal?.addEventListener('abort', abort)
  try {
    const sent = {
      ...options,
      ...own,
      remote,
      ...(report && { progress: (now: TransferProgress) => void report(now).catch(() => {}) }),
    }
    const result = await ask(sent, controller.signal).catch((error: unknown) => {
      throw failures.length > 0 ? failures[0] : error
    })
    if (failures.length > 0) throw failures[0]
    return result
  } finally {
    signal?.removeEventListener('abort', abort)
  }
}

/** Does what a client has asked for. */
export function copyFor(device: Device, sent: SentTransfer, signal: AbortSignal): Promise<Sent> {
  const { remote, protocol, checksum, timeout, progress } = sent
  const given = Object.entries({ protocol, checksum, timeout }).filter(([, value]) => value !== undefined)
  const options: TransferOptions = {
    ...Object.fromEntries(given),
    ...(progress && { progress: (now: TransferProgress) => void progress(now) }),
    signal,
  }
  checkTransfer(remote, options)
  return copierOf(device)(endOf(sent, signal), remote, options)
}

function endOf({ source, sink }: SentTransfer, signal: AbortSignal): End {
  // Heartbeats tell whether the client is there
  const patient = { timeout: Number.POSITIVE_INFINITY, signal }
  if (typeof sink === 'function')
    return { sink: async (pieces) => void (await call(sink, patient)([Buffer.concat(pieces)])) }
  const { name, size = -1, mode = 0, read } = source ?? {}
  checkName('local', name)
  if (!Number.isSafeInteger(size) || size < 0 || typeof read !== 'function')
    throw new TypeError('The transfer has no valid source')
  const checked: Source['read'] = async (position, length) => {
    const bytes: unknown = await call(read, patient)(position, length)
    if (bytes instanceof Uint8Array && bytes.length === length) return bytes
    throw new TypeError(`The source did not return ${length} bytes`)
  }
  return { source: { name, size, mode: mode & 0o777, read: checked } }
}
