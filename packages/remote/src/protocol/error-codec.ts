import { inspect } from 'node:util'
import {
  AccessDenied,
  BadRequest,
  Busy,
  type BusyOptions,
  Cancelled,
  CODES,
  type Fields,
  Gone,
  MethodNotFound,
  Moved,
  NameTaken,
  NO_FIELDS,
  RemoteError,
  type RemoteErrorOptions,
  ServiceNotFound,
  SessionExpired,
  Timeout,
  TooLarge,
} from '../common/errors.ts'
import { isError } from '../common/realms.ts'
import { fieldsOfError, giveFields } from './error-fields.ts'
import { codecFor } from './type-codecs.ts'

const classes: Record<number, new (message: string, options?: BusyOptions) => RemoteError> = {
  [CODES.METHOD_NOT_FOUND]: MethodNotFound,
  [CODES.SERVICE_NOT_FOUND]: ServiceNotFound,
  [CODES.BAD_REQUEST]: BadRequest,
  [CODES.ACCESS_DENIED]: AccessDenied,
  [CODES.SESSION_EXPIRED]: SessionExpired,
  [CODES.TIMEOUT]: Timeout,
  [CODES.CANCELLED]: Cancelled,
  [CODES.BUSY]: Busy,
  [CODES.GONE]: Gone,
  [CODES.TOO_LARGE]: TooLarge,
  [CODES.NAME_TAKEN]: NameTaken,
  [CODES.MOVED]: Moved,
}

/** An error as it is sent. */
export interface ErrorJson {
  code: number
  error: string
  type?: string
  data?: unknown
  /** What the error has besides; peers that do not know them pass them over. */
  fields?: unknown
  stack?: string
  cause?: ErrorJson
  /** Whether the method has got it from a call of its own. */
  inner?: true
  /** Of {@link Busy}. */
  retry?: number
  /** The error itself, where its class is registered. */
  own?: unknown
}

/** What is told in the place of an error that cannot be sent, as when it is too long: who waits is answered in any case. */
export const UNTOLD: ErrorJson = {
  code: CODES.UNKNOWN,
  error: 'The call failed with an error that cannot be sent',
}

/** Errors that others have sent, and those of them that are of calls which were made inside of the call. */
const [received, inner] = [new WeakSet<Error>(), new WeakSet<Error>()]

/** Whether a peer has sent an error. */
export function isReceived(error: unknown): boolean {
  return received.has(error as Error)
}

/** Whether an error says that nothing was done. One of a call inside of the call says nothing about that itself. */
export function isRefusal(error: unknown): boolean {
  return (error instanceof Busy || error instanceof Moved) && !inner.has(error)
}

/** Says that an error is of a call of ours, which was not made: for who has called us that says nothing about what was done. */
export function ofOwnCall<Made extends RemoteError>(error: Made): Made {
  received.add(error)
  return error
}

/** What callers learn about where an error was thrown: nothing, the stack, or the stack with its variables. */
export type Stacks = boolean | 'variables'

const variables = new WeakMap<Error, string>()

/** Says what the variables were where an error was thrown first; `describe` is asked once. */
export function noteVariables(error: Error, describe: () => string): void {
  if (!variables.has(error)) variables.set(error, describe())
}

function stackOf(error: Error, stacks: Stacks): string | undefined {
  if (stacks === false || error.stack === undefined) return undefined
  return stacks === 'variables' ? error.stack + (variables.get(error) ?? '') : error.stack
}

const FIRST_OF_USERS = 1000

/** How many causes are told: an error may be its own cause. */
const MOST_CAUSES = 8

/** The text of whatever a peer has sent or somebody has thrown. Never throws, as `String` does for `{ toString: null }`. */
export function textOf(value: unknown): string {
  try {
    return String(value)
  } catch {
    return '(a value that cannot be converted to a string)'
  }
}

/** An error as it is sent; `encode` makes JSON of its `data`. Never throws, whatever the error is. */
export function errorToJson(
  error: unknown,
  stacks: Stacks,
  encode: (data: unknown) => unknown,
  causes: number = MOST_CAUSES,
): ErrorJson {
  try {
    if (isError(error)) return partsOf(error, stacks, encode, causes)
    if (typeof error === 'object' && error !== null) return partsOfObject(error, encode)
  } catch {
    // It has getters that fail, or is a proxy: its text has to do
  }
  return { code: CODES.UNKNOWN, error: textOf(error), type: typeof error }
}

/** `throw { status: 404 }`: what is no error may have a message and data all the same. */
function partsOfObject(thrown: object, encode: (data: unknown) => unknown): ErrorJson {
  const { message, data } = thrown as { message?: unknown; data?: unknown }
  const fields = fieldsOfError(thrown, 'thrown')
  const text = typeof message === 'string' ? message : textOf(thrown)
  return {
    code: codeOf(thrown),
    error: text === NO_TEXT && fields ? textOfFields(fields) : text,
    type: typeof thrown,
    ...(data !== undefined && { data: encode(data) }),
    ...(fields && { fields: encode(fields) }),
  }
}

/** The text that objects have which have none of their own. */
const NO_TEXT = '[object Object]'
const LONGEST_TEXT = 200

function textOfFields(fields: Fields): string {
  const text = inspect(fields, { breakLength: Number.POSITIVE_INFINITY, depth: 1 })
  return `An object that is not an Error was thrown: ${text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT)}…` : text}`
}

function partsOf(
  error: Error,
  stacks: Stacks,
  encode: (data: unknown) => unknown,
  causes: number,
): ErrorJson {
  const json: ErrorJson = { code: codeOf(error), error: textOf(error.message), type: typeOf(error) }
  const data = (error as { data?: unknown }).data
  if (data !== undefined) json.data = encode(data)
  const fields = fieldsToTell(error, json.code)
  if (fields) json.fields = encode(fields)
  if (codecFor(Object.getPrototypeOf(error) as object)) json.own = encode(error)
  if (received.has(error)) json.inner = true
  if (error instanceof Busy && error.retry !== undefined) json.retry = error.retry
  const stack = stackOf(error, stacks)
  if (stack !== undefined) json.stack = stack
  if (error.cause !== undefined && causes > 0)
    json.cause = errorToJson(error.cause, stacks, encode, causes - 1)
  return json
}

/** Those that have no place of their own in what is sent; an error that is passed on has those that it came with. */
function fieldsToTell(error: Error, code: number): Fields | undefined {
  const isRemote = error instanceof RemoteError
  const own = fieldsOfError(error, isRemote ? 'remote' : 'thrown')
  if (isRemote) return own || error.fields !== NO_FIELDS ? { ...error.fields, ...own } : undefined
  if (own?.code !== code) return own
  const { code: _, ...others } = own
  return others
}

/** Other libraries have numbers, too, which are not {@link CODES}. */
function codeOf(error: object): number {
  const { code } = error as { code?: unknown }
  const least = error instanceof RemoteError ? 1 : FIRST_OF_USERS
  return typeof code === 'number' && Number.isSafeInteger(code) && code >= least ? code : CODES.UNKNOWN
}

function typeOf(error: Error): string {
  return textOf(error instanceof RemoteError ? error.type : error.name || 'Error')
}

/** The error that a caller gets. `json` is what a peer has sent, so anything. */
export function errorFromJson(
  json: unknown,
  decode: (data: unknown) => unknown,
  causes: number = MOST_CAUSES,
): RemoteError {
  const fields = (json ?? {}) as Record<string, unknown>
  const { code, error, type, data, fields: others, stack, cause, retry, inner: isInner } = fields
  const number = typeof code === 'number' ? code : CODES.UNKNOWN
  const Class = classes[number] ?? RemoteError
  const made = new Class(typeof error === 'string' ? error : 'The peer sent an error without a message', {
    code: number,
    type: typeof type === 'string' ? type : undefined,
    data: data === undefined ? undefined : decode(data),
    fields: isObject(others) ? (decode(others) as Fields) : undefined,
    remoteStack: typeof stack === 'string' ? stack : undefined,
    retry: typeof retry === 'number' && retry >= 0 && retry < 2 ** 31 ? retry : undefined,
    ...(isObject(cause) && causes > 0 && { cause: errorFromJson(cause, decode, causes - 1) }),
  })
  giveFields(made, made.fields, false)
  received.add(made)
  if (isInner === true) inner.add(made)
  return joinStack(made)
}

/**
 * What a call rejects with: {@link errorFromJson}, or the error itself if its class is registered at both ends; its cause is the former then,
 * unless it has one.
 */
export function thrownFromJson(json: { own?: unknown }, decode: (data: unknown) => unknown): Error {
  const made = errorFromJson(json, decode)
  const own = json.own === undefined ? undefined : decodedOrNone(json.own, decode)
  if (!(own instanceof Error)) return made
  own.cause ??= made
  received.add(own)
  return own
}

/** Who does not know the class has the rest. */
function decodedOrNone(json: unknown, decode: (data: unknown) => unknown): unknown {
  try {
    return decode(json)
  } catch {
    return undefined
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/** Where it was called comes first, then where it was thrown. */
function joinStack(error: RemoteError): RemoteError {
  if (error.remoteStack !== undefined)
    error.stack = `${error.stack}\n  thrown remotely:\n${error.remoteStack}`
  return error
}

/**
 * Rejects with an error whose stack says where the call was made. The stack is made when the failure is reported: the promise of the caller is
 * resolved with this one, which takes two rounds of microtasks to reject, and by then V8 knows what awaits it. So successful calls cost nothing more;
 * a stack for each call would take microseconds. Errors of others keep their stacks.
 */
export async function asCalled(error: unknown): Promise<never> {
  if (!(error instanceof RemoteError || received.has(error as Error))) throw error
  // Until then nobody has resolved anything with this promise
  for (const turn of [Promise.resolve(), Promise.resolve()]) await turn
  Error.captureStackTrace(error as Error, asCalled)
  throw error instanceof RemoteError ? joinStack(error) : error
}

/** The same error for one more call: each has its own stack. */
export function copyOf<Made extends RemoteError>(error: Made): Made {
  const Class = error.constructor as new (message: string, options: RemoteErrorOptions) => Made
  const made = new Class(error.message, error)
  // Own errors can be others, such as a TypeError
  if (made instanceof RemoteError) giveFields(made, made.fields, false)
  if (received.has(error)) received.add(made)
  if (inner.has(error)) inner.add(made)
  return made
}
