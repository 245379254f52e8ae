// A daemon in a child process. Usage: `service.ts ADDRESS [NAMESERVER [MOST]]`, where MOST is `maxInFlight`.
// Prints its address, and shuts down gracefully on SIGTERM.
import { once } from 'node:events'
import { behavior, current, Daemon, idempotent, method, provides, type Remote } from '../../src/index.ts'
import { blockEventLoop } from './block.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

let calls = 0
const stopped: string[] = []

@provides('com.foo.worker')
class Worker {
  @method pid(): number {
    return process.pid
  }

  @method @idempotent again(): number {
    return process.pid
  }

  @method count(): number {
    return ++calls
  }

  @method never(): Promise<void> {
    calls++
    return new Promise(() => undefined)
  }

  @method @idempotent later(milliseconds: number): Promise<number> {
    return new Promise((resolve) => setTimeout(() => resolve(process.pid), milliseconds))
  }

  /** Runs until its signal is aborted, and then records `name`. */
  @method async run(name: string): Promise<void> {
    const { signal } = current()
    if (!signal.aborted) await once(signal, 'abort')
    stopped.push(name)
    // The daemon's timer can fire before that of a busy client, which would accept a normal result
    signal.throwIfAborted()
  }

  @method stopped(): string[] {
    return stopped
  }

  @method remaining(): number {
    return current().remaining
  }

  /** Returns the remaining time that `other` sees in a nested call. */
  @method ask(other: Remote<{ remaining(): number }>): Promise<number> {
    return Promise.resolve(other.remaining())
  }

  @method busy(milliseconds: number): string {
    blockEventLoop(milliseconds)
    return 'done'
  }

  @method async *ticks(): AsyncGenerator<number> {
    for (let tick = 0; ; tick++) {
      yield tick
      await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }
}

@provides('com.foo.basket')
@behavior({ instance: 'session' })
class Basket {
  #count = 0

  @method @idempotent add(): number {
    return ++this.#count
  }
}

const [, , address = 'tcp://127.0.0.1:*', nameserver, most] = process.argv
const daemon = await Daemon.start({
  address,
  service: `/com/foo/worker/${process.pid}`,
  heartbeat: { interval: 200, timeout: 60_000 },
  grace: 60_000,
  ...(nameserver !== undefined && { nameserver }),
  ...(most !== undefined && { maxInFlight: Number(most) }),
})
daemon.provide(Worker)
daemon.provide(Basket)
await daemon.registered
process.once('SIGTERM', () => void daemon.close())
console.log(daemon.address)
