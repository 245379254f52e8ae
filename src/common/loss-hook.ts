/**
 * The key of the internal static `Context` method that calls the addon's `failOnLoss`. `Symbol.for`
 * gives the library and the `czmq` command the same symbol, although they are bundled separately.
 */
export const FAIL_ON_LOSS: unique symbol = Symbol.for('czmq.failOnLoss')

/** An object that may have the `FAIL_ON_LOSS` method. */
export interface LossHook {
  [FAIL_ON_LOSS]?: (line: string) => void
}

/** An `end` whose options have this key delivers the messages, but does not mark the end. The command uses it after an error. */
export const WITHOUT_MARK: unique symbol = Symbol.for('czmq.withoutMark')
