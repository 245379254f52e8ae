/**
 * The key of an internal static method of `Context`, which calls the addon's `failOnLoss`. The `czmq` command is
 * bundled separately from the library, so both get the symbol from the global registry.
 */
export const FAIL_ON_LOSS: unique symbol = Symbol.for('czmq.failOnLoss')

/** An object that may have the `FAIL_ON_LOSS` method. */
export interface LossHook {
  [FAIL_ON_LOSS]?: (line: string) => void
}
