import { fstatSync } from 'node:fs'
import { constants } from 'node:os'
import { flag, text } from '../common/arguments.ts'
import { checkFormat } from '../common/c-arguments.ts'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { platform } from '../common/platform.ts'
import { failure, failureOf } from '../guards/failure.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { checkLogEndpoint } from './log-endpoint.ts'

/** Where the log can be written. */
export type LogStream = 'stdout' | 'stderr'

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const
/** C keeps the stream, and other threads write to it: so they are never closed. */
const streams = new Map<LogStream, Pointer<'FILE'>>()

/**
 * Logs an error. All log functions end a line after 1023 bytes, as C does.
 *
 * C: `zsys_error`
 */
export function error(message: string): void
export function error(message: string, ...extra: unknown[]): void {
  checkFormat('zsys.error(message)', message, extra)
  C.zsys_error('%s', text('message', message))
}

/**
 * Logs a warning.
 *
 * C: `zsys_warning`
 */
export function warning(message: string): void
export function warning(message: string, ...extra: unknown[]): void {
  checkFormat('zsys.warning(message)', message, extra)
  C.zsys_warning('%s', text('message', message))
}

/**
 * Logs something normal but significant.
 *
 * C: `zsys_notice`
 */
export function notice(message: string): void
export function notice(message: string, ...extra: unknown[]): void {
  checkFormat('zsys.notice(message)', message, extra)
  C.zsys_notice('%s', text('message', message))
}

/**
 * Logs information.
 *
 * C: `zsys_info`
 */
export function info(message: string): void
export function info(message: string, ...extra: unknown[]): void {
  checkFormat('zsys.info(message)', message, extra)
  C.zsys_info('%s', text('message', message))
}

/**
 * Logs a debug message.
 *
 * C: `zsys_debug`
 */
export function debug(message: string): void
export function debug(message: string, ...extra: unknown[]): void {
  checkFormat('zsys.debug(message)', message, extra)
  C.zsys_debug('%s', text('message', message))
}

/**
 * Where CZMQ's log is written, its own messages and those of this module; nowhere by default.
 *
 * C: `zsys_set_logstream`
 * @param stream - `null` writes it nowhere.
 * @throws {@link CzmqError} `EBADF` when the process has no such stream.
 */
export function setLogstream(stream: LogStream | null): void {
  C.zsys_set_logstream(stream === null ? null : fileOf(stream))
}

function fileOf(stream: LogStream): Pointer<'FILE'> {
  if (stream !== 'stdout' && stream !== 'stderr')
    throw invalidValue('stream', "must be 'stdout', 'stderr' or null")
  const file = streams.get(stream) ?? openStream(DESCRIPTORS[stream])
  streams.set(stream, file)
  return file
}

function openStream(descriptor: number): Pointer<'FILE'> {
  // musl's fdopen accepts a closed descriptor
  if (isClosed(descriptor)) throw failureOf(constants.errno.EBADF, 'fdopen')
  const file = C.fdopen(descriptor, 'a')
  if (!file) throw failure('fdopen')
  return file
}

function isClosed(descriptor: number): boolean {
  try {
    fstatSync(descriptor)
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBADF'
  }
}

/**
 * A name of the program at the beginning of every line of the log.
 *
 * C: `zsys_set_logident`
 */
export function setLogident(value: string): void {
  C.zsys_set_logident(text('value', value))
}

/**
 * Also publishes the log on a PUB socket, one single-frame message per line. Each call binds a further endpoint; `null` stops
 * publishing. The socket belongs to CZMQ and is not thread-safe: do not use this if actors or workers log.
 *
 * The endpoint is tried out first, because CZMQ aborts the process when it cannot be bound. Another program must not take it
 * in that very moment. Can block, while the attempt is cleared away.
 *
 * C: `zsys_set_logsender`
 * @param endpoint - To connect to a SUB socket instead, with `>` before it.
 * @throws {@link CzmqError} `EADDRINUSE`, `EADDRNOTAVAIL`, `ENODEV`, `EPROTONOSUPPORT`, `EINVAL`, `EMFILE`, …
 */
export function setLogsender(endpoint: string | null): void {
  C.zsys_set_logsender(endpoint === null ? null : checkLogEndpoint(endpoint))
}

/**
 * Whether the log goes to the system's (syslog) instead; off by default.
 *
 * C: `zsys_set_logsystem`
 * @throws {@link CzmqError} `ENOTSUP` on Windows.
 */
export function setLogsystem(logsystem: boolean): void {
  const isOn = flag('logsystem', logsystem) === 1
  if (isOn && platform.isWindows)
    throw new CzmqError('ENOTSUP', 'Windows has no syslog. Use zsys.setLogstream.')
  C.zsys_set_logsystem(isOn)
}
