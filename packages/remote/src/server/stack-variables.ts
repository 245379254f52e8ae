import type { Debugger, Session } from 'node:inspector'
import { types } from 'node:util'
import { ConfigurationError } from '../common/errors.ts'
import { getViewName } from '../common/realms.ts'
import { HIDDEN, hideUrlCredentials, isSecretName, readOwnFields, Secrets } from '../common/redaction.ts'
import { noteVariables } from '../protocol/error-codec.ts'

const MAX_FRAMES = 10
const MAX_VARIABLES = 20
const MAX_FIELDS = 5
const MAX_STRING_LENGTH = 60
const MAX_DEPTH = 2
/** The interval at which the inspector's console entries are discarded. */
const DISCARD_CONSOLE_INTERVAL_MS = 1000
/** The scope types that hold a function's own variables. Outer scopes belong to whole modules. */
const LOCAL_SCOPE_TYPES: ReadonlySet<string> = new Set(['local', 'block', 'catch'])

/** A stack frame at the moment an error is thrown: a function, its `this` and its variables. */
interface StackFrame {
  readonly name: string
  readonly self: unknown
  /** The private fields of `self`. */
  readonly privateFields: Readonly<Record<string, unknown>>
  readonly scopes: readonly { isOwn: boolean; variables: object }[]
}

interface PrivateField {
  name: string
  value?: { value?: unknown; objectId?: string }
}

/**
 * A session with V8's debugger (`node:inspector`) in this thread. The debugger provides the live objects, so
 * they are read before the function continues, without running getters or proxy traps.
 */
class ExceptionWatcher {
  readonly #session: Session
  /**
   * The ids of the scripts that belong to Node or to this library. They are used to tell the service's own
   * stack frames from internal ones.
   */
  readonly #internalScripts = new Set<string>()
  /**
   * The inspector's id of a function that stores its arguments in `#received`. The inspector reports objects
   * only by id. To get the real objects, `#resolveObjects` asks it to call that function with those ids.
   */
  readonly #receiverId: string
  readonly #isDebugged: () => boolean
  readonly #discardTimer: NodeJS.Timeout
  #received: readonly unknown[] = []

  /**
   * Connects the inspector session that is used to watch for exceptions.
   *
   * @param isDebugged - Whether a debugger may be attached to this process.
   */
  constructor(session: Session, isDebugged: () => boolean) {
    this.#session = session
    this.#isDebugged = isDebugged
    this.#discardTimer = setInterval(() => this.#discardConsoleEntries(), DISCARD_CONSOLE_INTERVAL_MS).unref()

    // Find this library's directory. If a program has bundled the library, its functions cannot be
    // distinguished from the program's, and only Node's scripts count as internal
    const libraryPrefix =
      /^(.*\/)(?:server\/stack-variables\.ts|(?<=\/dist\/)bundle\/[\w-]+\.js)$/.exec(
        String(import.meta.url),
      )?.[1] ?? 'node:'
    session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => {
      if (url.startsWith('node:') || url.startsWith(libraryPrefix)) this.#internalScripts.add(scriptId)
    })
    session.on('Debugger.paused', ({ params }) => this.#handlePause(params))

    session.connect()
    this.#receiverId = this.#getObjectId((...values: unknown[]) => {
      this.#received = values
    })
    this.#post('Debugger.enable')
    this.#post('Debugger.setPauseOnExceptions', { state: 'all' })
  }

  /**
   * Sends an inspector request and returns its result. A session in the same thread replies before `post`
   * returns.
   */
  #post<Result>(method: string, params: object = {}): Result | undefined {
    let result: Result | undefined
    this.#session.post(method, params, (_, value) => {
      result = value as Result
    })
    return result
  }

  /** Returns the inspector's id for a function, by briefly making the function a global. */
  #getObjectId(value: (...values: unknown[]) => void): string {
    const name = `czmq-remote-${Math.random()}`
    Reflect.set(globalThis, name, value)
    const response = this.#post<{ result: { objectId?: string } }>('Runtime.evaluate', {
      expression: `globalThis[${JSON.stringify(name)}]`,
    })
    Reflect.deleteProperty(globalThis, name)
    return response?.result.objectId ?? ''
  }

  /** Returns the objects for the inspector's ids. */
  #resolveObjects(ids: readonly (string | undefined)[]): readonly unknown[] {
    this.#received = []
    this.#post('Runtime.callFunctionOn', {
      objectId: this.#receiverId,
      functionDeclaration: 'function (...values) { this(...values) }',
      arguments: ids.map((objectId) => (objectId === undefined ? {} : { objectId })),
    })
    return this.#received
  }

  /**
   * Records the variables for a thrown error. Execution resumes when this returns, and a failure here must
   * not affect the paused code.
   */
  #handlePause({ reason, data, callFrames }: Debugger.PausedEventDataType): void {
    if (reason !== 'exception' && reason !== 'promiseRejection') return
    try {
      const { objectId } = data as { objectId?: string }
      const [error] = objectId === undefined ? [] : this.#resolveObjects([objectId])
      if (types.isNativeError(error))
        noteVariables(error, () => formatFrames(this.#readServiceFrames(callFrames)))
    } finally {
      this.#received = []
    }
  }

  /** Returns the stack frames that belong to the service. */
  #readServiceFrames(callFrames: readonly Debugger.CallFrame[]): StackFrame[] {
    const first = callFrames.findIndex((each) => !this.#internalScripts.has(each.location.scriptId))
    if (first === -1) return []
    const end = callFrames.findIndex(
      (each, index) => index > first && this.#internalScripts.has(each.location.scriptId),
    )
    const serviceFrames = callFrames.slice(first, end === -1 ? undefined : end).slice(0, MAX_FRAMES)
    return serviceFrames.map((each) => this.#readFrame(each))
  }

  #readFrame({ functionName, this: self, scopeChain }: Debugger.CallFrame): StackFrame {
    const scopes = scopeChain.filter(({ type }) => type !== 'global')
    const [object, ...variables] = this.#resolveObjects([
      self.objectId,
      ...scopes.map((each) => each.object.objectId),
    ])
    return {
      name: functionName || '(anonymous)',
      self: object,
      privateFields: this.#readPrivateFields(self.objectId),
      scopes: variables.map((each, index) => ({
        isOwn: LOCAL_SCOPE_TYPES.has(scopes[index]?.type ?? ''),
        variables: Object(each) as object,
      })),
    }
  }

  #readPrivateFields(objectId: string | undefined): Readonly<Record<string, unknown>> {
    if (objectId === undefined) return {}
    const response = this.#post<{ privateProperties?: PrivateField[] }>('Runtime.getProperties', {
      objectId,
      ownProperties: true,
    })
    const fields = response?.privateProperties ?? []
    const objects = this.#resolveObjects(fields.map(({ value }) => value?.objectId))
    return Object.fromEntries(fields.map(({ name, value }, at) => [name, value?.value ?? objects[at]]))
  }

  /**
   * Discards the console entries. While a session is open, V8 keeps the last 1000 values printed with
   * `console`, for a debugger that may attach later.
   */
  #discardConsoleEntries(): void {
    if (!this.#isDebugged()) this.#post('Runtime.discardConsoleEntries')
  }

  end(): void {
    clearInterval(this.#discardTimer)
    this.#discardConsoleEntries()
    this.#session.disconnect()
  }
}

/** Formats a line for each function that has variables. A secret from any frame is hidden in all of them. */
function formatFrames(frames: readonly StackFrame[]): string {
  const secrets = new Secrets()
  secrets.addEnvironment()
  for (const { self, privateFields, scopes } of frames)
    for (const each of [self, privateFields, ...scopes.map(({ variables }) => variables)])
      secrets.add(each, self)

  const lines = frames.flatMap(({ name, scopes }) => {
    const variables = scopes.flatMap((each) =>
      each.isOwn ? [...readOwnFields(each.variables, MAX_VARIABLES)] : [],
    )
    const texts = variables
      .filter(([, value]) => typeof value !== 'function')
      .map(([variable, value]) => `${variable} = ${formatValue(variable, value, secrets)}`)
    return texts.length === 0 ? [] : [`    ${name}: ${texts.join(', ')}`]
  })
  return lines.length === 0 ? '' : `\n  variables:\n${lines.join('\n')}`
}

function formatValue(name: string, value: unknown, secrets: Secrets, depth: number = 0): string {
  if (isSecretName(name)) return HIDDEN
  if (typeof value === 'string') {
    const text = hideUrlCredentials(value)
    return secrets.isRevealedBy(text) ? HIDDEN : quoteString(text)
  }
  if ((typeof value === 'number' || typeof value === 'bigint') && secrets.isRevealedBy(value)) return HIDDEN
  if (typeof value !== 'object' || value === null)
    return typeof value === 'function' ? '(function)' : String(value)
  if (types.isProxy(value)) return '(proxy)'
  if (ArrayBuffer.isView(value)) return `${getViewName(value)}(${value.byteLength})`
  if (types.isDate(value)) return String(value.getTime())
  if (depth === MAX_DEPTH) return Array.isArray(value) ? '[…]' : '{…}'
  return formatFields(value, secrets, depth + 1)
}

function formatFields(value: object, secrets: Secrets, depth: number): string {
  const isList = Array.isArray(value)
  const fields = [...readOwnFields(value, MAX_FIELDS + 1)]
  const texts = fields.slice(0, MAX_FIELDS).map(([name, each]) => {
    const text = formatValue(name, each, secrets, depth)
    if (isList) return text
    return `${secrets.occursIn(name) ? HIDDEN : name}: ${text}`
  })
  const fieldList = [...texts, ...(fields.length > MAX_FIELDS ? ['…'] : [])].join(', ')
  return isList ? `[${fieldList}]` : `{${fieldList}}`
}

function quoteString(text: string): string {
  return JSON.stringify(text.length > MAX_STRING_LENGTH ? `${text.slice(0, MAX_STRING_LENGTH)}…` : text)
}

let watcher: ExceptionWatcher | null = null
let watcherUsers = 0

/**
 * Starts to add the variables of the throwing functions to the stacks of errors. Resolves to a function that
 * stops this. If it was started several times, it stays active until each start has been stopped. While it is
 * active, each error thrown in this thread takes a few milliseconds, and other code is slower, too.
 *
 * @throws {@link ConfigurationError} (rejects with) if Node was built without its inspector.
 */
export async function watchVariables(): Promise<() => void> {
  const inspector = await import('node:inspector').catch((cause: unknown) => {
    throw new ConfigurationError(
      'The option stacks: "variables" needs the inspector, which this build of Node.js does not have',
      { cause },
    )
  })
  watcher ??= new ExceptionWatcher(new inspector.Session(), () => inspector.url() !== undefined)
  watcherUsers++
  return () => {
    if (--watcherUsers > 0) return
    watcher?.end()
    watcher = null
  }
}
