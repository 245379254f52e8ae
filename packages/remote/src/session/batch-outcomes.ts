import type { AsyncScope } from '../common/async-scope.ts'
import { errorToJson, type Stacks, safeToString } from '../protocol/error-codec.ts'
import { isSendable } from './references/by-reference.ts'
import { RevocableEncoder, type SentReferences } from './references/sent-references.ts'
import { serialiseValue } from './serialised-values.ts'

/** The nesting depth of a result in the reply: inside an outcome, inside the array of outcomes. */
const RESULT_DEPTH = 2

/**
 * The results and errors of a batch's calls. Each is serialised as soon as its call ends, because a later
 * call may modify the returned object.
 */
export class BatchOutcomes {
  readonly sent: SentReferences
  readonly encoder: RevocableEncoder
  /** The JSON of the outcomes. Each outcome is preceded by a comma. */
  #entries = ''

  constructor(sent: SentReferences) {
    this.sent = sent
    this.encoder = new RevocableEncoder(sent)
  }

  get json(): string {
    return `[${this.#entries.slice(1)}]`
  }

  /**
   * Adds a result, or throws if it cannot be sent.
   *
   * @param scope - The async context in which the result's functions, objects and streams will run when
   *   the peer uses them.
   */
  addResult(value: unknown, scope?: AsyncScope): void {
    const json = scope
      ? scope.runInAsyncScope(serialiseValue, undefined, this.encoder, value, RESULT_DEPTH)
      : serialiseValue(this.encoder, value, RESULT_DEPTH)
    this.#entries += `,{"value":${json}}`
  }

  /** Adds an error. If the error's data cannot be sent, that data is converted to a string. */
  addFailure(error: unknown, stacks: Stacks): void {
    const add = (convert: (data: unknown) => unknown): void => {
      const json = serialiseValue(this.encoder, errorToJson(error, stacks, convert), RESULT_DEPTH)
      this.#entries += `,{"failure":${json}}`
    }
    try {
      add((data) => (isSendable(data) ? data : safeToString(data)))
    } catch {
      // The error's data would make the reply exceed a limit, so send the error without its data
      add(() => undefined)
    }
  }
}
