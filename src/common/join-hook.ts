/**
 * The key of the internal static `Socket` method behind `enableJoining` of `czmq/direct`. `Symbol.for` gives both
 * entries the same symbol, although they are bundled separately.
 */
export const ENABLE_JOINING: unique symbol = Symbol.for('czmq.enableJoining')
