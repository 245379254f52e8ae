import type { DeathBody, ErrorBody } from '../message/message.ts'

/** An error that a task threw in its engine. It also has that error's own properties, such as `status` or `stderr`, and its `cause`. */
export class TaskError extends Error {
  /** The class of the error there: `'ValueError'`. */
  readonly type: string
  /** The name of the engine. */
  readonly engine: string
  /** The error's own `code`, such as `'ENOENT'`. */
  declare readonly code?: string | number

  /** The errors of an `AggregateError` or an `ExceptionGroup`. */
  declare readonly errors?: TaskError[]
  readonly #body: ErrorBody

  /** @internal */
  constructor(body: ErrorBody, engine: string, origin: Origin, item?: number) {
    const { type, message, stack, code, fields = {}, cause, errors } = body
    const inner = (each: ErrorBody) => new TaskError(each, engine, UNKNOWN, item)
    super(message || type, cause && { cause: inner(cause) })
    this.#body = body
    this.type = type
    this.engine = engine
    if (code !== undefined) this.code = code
    if (errors !== undefined) this.errors = errors.map(inner)
    for (const [name, value] of Object.entries(fields)) if (!(name in this)) Reflect.set(this, name, value)
    // Both sides: where it was thrown, and where the program called the task
    const thrown = stack?.trimEnd() ?? `${type}: ${message}`
    const where = item === undefined ? engine : `${engine} for item ${item}`
    this.stack = `${thrown}\n    in the engine ${where}, called${callersOf(origin)}`
  }

  /** All own properties of the error there, also those named like one of this class. Large values are shortened. */
  get fields(): Readonly<Record<string, unknown>> {
    // The copy that `withCause` makes has no private fields
    return (#body in this && this.#body.fields) || {}
  }

  /** @internal */
  static bodyOf(error: TaskError): ErrorBody {
    return error.#body
  }

  /** Names the class of the error there, too: `TaskError: KeyError: 'x'`. */
  override toString(): string {
    const isPlain = this.type === 'Error' || this.type === this.message
    return `${this.name}: ${isPlain ? '' : `${this.type}: `}${this.message}`
  }

  static {
    Object.defineProperty(TaskError.prototype, 'name', {
      value: 'TaskError',
      configurable: true,
      writable: true,
    })
  }
}

/** Where the program has called a task. The text of the stack is made when it is read. */
export interface Origin {
  stack?: string
}

/** Stacks are taken for so many tasks at once: one costs half as much as all else that is done for a short task. */
const MOST_STACKS = 100
const UNKNOWN: Origin = {}
const NO_CALLERS = ' by the program'
let open = 0

/** @param above the function whose callers are meant */
export function originOf(above: (...args: never[]) => unknown): Origin {
  if (open >= MOST_STACKS) return UNKNOWN
  const origin: Origin = {}
  Error.captureStackTrace(origin, above)
  return origin
}

/** Milliseconds below which a function is so short that taking a stack would be a large part of its call. */
const SHORT = 0.1
const calls = new WeakMap<object, number>()

/** The same for a call of a function. Of a short one, only the first calls have their stack taken in advance. */
export function originOfCall(uses: { usual: number | null }, above: (...args: never[]) => unknown): Origin {
  if (uses.usual === null || uses.usual > SHORT) return originOf(above)
  const count = calls.get(uses) ?? 0
  if (count === MOST_STACKS) return UNKNOWN
  calls.set(uses, count + 1)
  return originOf(above)
}

/** Gives the error of a task without an origin the functions that await it, which V8 knows without any cost in advance. */
export function withAwaiters(error: unknown): unknown {
  if (!(error instanceof TaskError) || !error.stack?.endsWith(NO_CALLERS)) return error
  const { stack = '' } = new Error()
  const awaiters = stack.split('\n').filter((line) => /^\s+at async /.test(line))
  error.stack = error.stack.slice(0, -NO_CALLERS.length) + callersOf({ stack: awaiters.join('\n') })
  return error
}

/** Counts the tasks without a result. */
export function countOpen(change: 1 | -1): void {
  open += change
}

/** A function of this package, of which its users need not know. */
const OWN_FRAME = /[/\\](?:packages[/\\]engine[/\\]src|@czmq[/\\]engine[/\\]dist)[/\\]/

function callersOf({ stack = '' }: Origin): string {
  const lines = stack.split('\n').filter((line) => /^\s+at /.test(line) && !OWN_FRAME.test(line))
  return lines.length > 0 ? `\n${lines.join('\n')}` : NO_CALLERS
}

/** An error whose stack shows where the program has called the task, instead of functions of this package. */
export function calledFrom<E extends Error>(error: E, origin: Origin): E {
  if (origin.stack !== undefined) error.stack = `${error}${callersOf(origin)}`
  return error
}

/** What stderr says of the end. Behind an error that nobody has caught, Node.js writes its version, or the stack of its own functions. */
function lastWords(output: string): string | undefined {
  const lines = output.split('\n')
  const last = lines.at(-1)
  if (last === undefined || !/^Node\.js v|^\s*\d+: 0x/.test(last)) return last
  return lines.findLast((line) => /^(?:FATAL ERROR|\w*Error\b.*): /.test(line)) ?? last
}

/** An engine's process has ended while it may have been at work on the task. */
export class EngineDied extends Error {
  /** The name of the engine. */
  readonly engine: string
  /** The signal that ended the process: `'SIGKILL'` if the system had no memory left. */
  readonly signal: string | null
  readonly exitCode: number | null
  /** The last lines that it wrote to stderr. */
  readonly output: string

  /** @internal */
  constructor(
    task: string,
    engine: string,
    { signal, exitCode, output, problem }: Omit<DeathBody, 'final' | 'begun'>,
  ) {
    const how = signal === null ? `ended with exit code ${exitCode}` : `was ended by ${signal}`
    const last = lastWords(output)
    super(
      problem === undefined
        ? `The engine ${engine} ${how} during ${task}${last ? `: ${last}` : ''}`
        : `The engine ${engine} lost ${task}. ${problem}`,
    )
    this.engine = engine
    this.signal = signal
    this.exitCode = exitCode
    this.output = output
  }

  static {
    Object.defineProperty(EngineDied.prototype, 'name', {
      value: 'EngineDied',
      configurable: true,
      writable: true,
    })
  }
}
