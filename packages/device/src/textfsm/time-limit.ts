import { isNativeError } from 'node:util/types'
import { type Context, createContext, Script } from 'node:vm'

/**
 * The script through which `work` is called. A JavaScript regular expression can block the process
 * indefinitely, and only V8 can stop it. The timeout of a `node:vm` script also stops any function that the
 * script calls.
 */

const script = /* @__PURE__ */ new Script('work()')
let context: Context | null = null

/**
 * Calls `work`, and stops it after `limit` milliseconds. Retries once, because the whole process may have
 * been suspended, for example by a debugger.
 *
 * @returns the result of `work`, or null if both calls timed out.
 */
export function runWithTimeLimit<Result>(limit: number, work: () => Result): Result | null {
  let result: Result | null = null
  const keepResult = () => {
    result = work()
  }
  return finishesInTime(limit, keepResult) || finishesInTime(limit, keepResult) ? result : null
}

function finishesInTime(limit: number, work: () => void): boolean {
  context ??= createContext({})
  context.work = work
  try {
    script.runInContext(context, { timeout: Math.ceil(limit), displayErrors: false })
    return true
  } catch (error) {
    if (isNativeError(error) && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false
    throw error
  } finally {
    context.work = null
  }
}
