import { C } from '../../src/index.ts'
import { describeIf } from './skip.ts'

/** Whether libzmq is czmq's own. `npm test -- workarounds` repeats each test file that uses this name with the system's. */
export const isPatched: boolean = C.zmq_has('czmq-patches') === 1

/** `describe` for tests that only czmq's own library passes. It is looked up late, because programs without mocha import this file. */
export const describePatched: Mocha.PendingSuiteFunction = (title, body) =>
  describeIf('the patched libzmq', isPatched)(title, body)
