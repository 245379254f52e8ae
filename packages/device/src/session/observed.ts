import { DeviceError } from '../target/errors.ts'
import type { Observer } from './observer.ts'
import type { Listener, Transport } from './transport.ts'

export interface Supervision {
  readonly observer: Observer
  /** Called before a session is opened and before each write. Throws to forbid the action. */
  readonly guard: () => void
}

/**
 * Wraps a transport so that an observer sees everything that is typed and received. Data is recorded first:
 * if recording fails, a line is not sent, and received data is not delivered.
 */
export function observeTransport(
  transport: Transport,
  { observer, guard }: Supervision,
  notes: readonly string[],
): Transport {
  let isClosedLocally = false
  let hasEnded = false
  let isOutputExpected = true

  const end = (failure: DeviceError | null, status?: number): DeviceError | null => {
    if (hasEnded) return failure
    hasEnded = true
    const problem = catchFailure(() => observer.ended(!isClosedLocally, status))
    observer.state('closed')
    return failure ?? problem
  }

  const spy = (listener: Listener): Listener => ({
    data(bytes) {
      if (hasEnded) return
      const failure = catchFailure(() => observer.received(bytes, isOutputExpected))
      if (failure === null) return listener.data(bytes)
      listener.end(end(failure))
      void transport.close()
    },
    end(failure, status) {
      if (!hasEnded) listener.end(end(failure, status), isClosedLocally ? undefined : status)
    },
  })

  return {
    async open(listener, signal) {
      guard()
      for (const state of ['connecting', ...notes]) observer.state(state)
      try {
        observer.begin()
        await transport.open(spy(listener), signal)
      } catch (error) {
        isClosedLocally = true
        end(null)
        throw error
      }
    },
    write(text, options) {
      guard()
      observer.typed(String(text), options?.internal)
      transport.write(text, options)
    },
    close() {
      isClosedLocally = true
      return transport.close()
    },
    keepProcessAlive(isNeeded) {
      isOutputExpected = isNeeded
      if (!isNeeded) observer.endInternal()
      transport.keepProcessAlive(isNeeded)
    },
  }
}

function catchFailure(work: () => void): DeviceError | null {
  try {
    work()
    return null
  } catch (error) {
    return error instanceof DeviceError ? error : new DeviceError(String(error), { cause: error })
  }
}
