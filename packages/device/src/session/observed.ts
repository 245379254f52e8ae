import { DeviceError } from '../target/errors.ts'
import type { Observer } from './observer.ts'
import type { Listener, Transport } from './transport.ts'

/**
 * Wraps a transport so that an observer sees everything that is typed and received. Data is recorded first:
 * if recording fails, a line is not sent, and received data is not delivered.
 */
export function observed(transport: Transport, observer: Observer, notes: readonly string[] = []): Transport {
  let isOurs = false
  let isOver = false
  let isAsked = true
  const end = (failure: DeviceError | null): DeviceError | null => {
    if (isOver) return failure
    isOver = true
    const problem = failureOf(() => observer.ended(!isOurs))
    observer.state('closed')
    return failure ?? problem
  }
  const spy = (listener: Listener): Listener => ({
    data(bytes) {
      if (isOver) return
      const failure = failureOf(() => observer.received(bytes, isAsked))
      if (failure === null) return listener.data(bytes)
      listener.end(end(failure))
      void transport.close()
    },
    end(failure) {
      if (!isOver) listener.end(end(failure))
    },
  })
  return {
    async open(listener, signal) {
      for (const state of ['connecting', ...notes]) observer.state(state)
      try {
        observer.begin()
        await transport.open(spy(listener), signal)
      } catch (error) {
        isOurs = true
        end(null)
        throw error
      }
    },
    write(text, options) {
      observer.typed(String(text))
      transport.write(text, options)
    },
    close() {
      isOurs = true
      return transport.close()
    },
    keepAlive(isNeeded) {
      isAsked = isNeeded
      transport.keepAlive(isNeeded)
    },
  }
}

function failureOf(work: () => void): DeviceError | null {
  try {
    work()
    return null
  } catch (error) {
    return error instanceof DeviceError ? error : new DeviceError(String(error), { cause: error })
  }
}
