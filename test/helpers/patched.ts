import { C } from '../../src/index.ts'
import { describeIf } from './skip.ts'

/** Whether libzmq is from a native package, and so has packages/native/patches. */
export const isPatched: boolean = C.zmq_has('czmq-patches') === 1

/** `describe` for tests that only the library of a native package passes; `npm run test:native` runs them. */
export const describePatched: Mocha.PendingSuiteFunction = describeIf('the native package', isPatched)
