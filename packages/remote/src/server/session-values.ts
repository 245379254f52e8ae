import { currentOrNone } from '../interface/call-context.ts'
import { overrideMethod } from '../session/streams/override-method.ts'

/**
 * Calls `listener` once for each interface whose calls store a value in a session. A value that a handshake or
 * hook stores before the method does not count, because the method gets it at every service.
 *
 * `values` stays a plain `Map`, because programs may compare it or send it.
 */
export function watchSessionValues(values: Map<string, unknown>, listener: (name: string) => void): void {
  let reportedNames: readonly string[] = []
  overrideMethod(values, 'set', (key: string, value: unknown) => {
    const name = currentOrNone()?.invokedInterface
    if (name && !reportedNames.includes(name)) {
      reportedNames = [...reportedNames, name]
      listener(name)
    }
    return Map.prototype.set.call(values, key, value)
  })
}
