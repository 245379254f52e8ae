/**
 * The operations that are excluded from fuzzing or restricted, with the reasons. A test checks that each one
 * still exists.
 */

/** Not called at all. */
export const SKIPPED_OPERATIONS: Readonly<Record<string, string>> = {
  'zactor.new': 'starts a thread that runs any function it is given',
  'zthread.new': 'starts a thread that runs any function it is given',
  'zthread.fork': 'starts a thread that runs any function it is given',
  'new CzmqError':
    'an Error of JavaScript: what cannot be text is the engine’s TypeError, as for every Error',
  'Certificate#Symbol(nodejs.util.inspect.custom)': 'node:util calls it, with a function that it has itself',
}

/** Parameters that get no bigint, because an address cannot be validated. */
export const ADDRESS_OPERATIONS: Readonly<Record<string, string>> = {
  'zactor.wrap': 'pointer',
  'zsock.wrap': 'pointer',
  'zsocket.wrap': 'pointer',
  'zctx.shadowZmqCtx': 'zmqctx',
}

/** Timeout parameters, which get only short values. */
export const BLOCKING_OPERATIONS: Readonly<Record<string, string>> = {
  'zmq.poll': 'timeout',
  'zpoller.wait': 'timeout',
  'zsocket.poll': 'msecs',
}

/** Promises that may stay pending until a signal aborts them. */
export const ENDLESS_OPERATIONS: Readonly<Record<string, string>> = {
  'CertificateStore#changes, next': 'it watches a directory',
}

/** Not tried in every state. */
export const COSTLY_OPERATIONS: Readonly<Record<string, string>> = {
  'zauth.new': 'it starts a thread',
}
