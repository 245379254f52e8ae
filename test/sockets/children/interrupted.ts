/**
 * Uses sockets while thousands of signals per second interrupt libzmq. Run as `interrupted.ts <scenario>`.
 */
import { constants } from 'node:os'
// biome-ignore lint/suspicious/noShadowRestrictedNames: this is its name in ZeroMQ
import { Proxy, Pull, Push, pollOnce } from '../../../src/index.ts'
import { koffi } from '../../../src/raw/library/koffi.ts'

const SIGALRM = constants.signals.SIGALRM
/** A virtual machine can need 30 µs to deliver a signal. An interval near that leaves the program no time. */
const INTERVAL_MICROSECONDS = 200n
const FRAME_COUNT = 10
const WAIT_OPTIONS = { timeout: 60_000 }

/** Starts a timer that sends a signal without a listener every `microseconds`. 0 stops it. */
function interrupt(microseconds: bigint): void {
  const libc = koffi.load(null)
  const harmless: unknown = libc.func('void *dlsym(void *, const char *)')(null, 'labs')
  libc.func('void *signal(int, void *)')(SIGALRM, harmless)
  const times = BigInt64Array.of(0n, microseconds, 0n, microseconds)
  libc.func('int setitimer(int, void *, void *)')(0, times, null)
}

const scenarios: Record<string, () => Promise<unknown>> = {
  /** Counts how often a socket without a message or a peer was reported as ready. */
  async questions() {
    using pull = new Pull()
    using push = new Push()
    let wrong = 0
    interrupt(INTERVAL_MICROSECONDS)
    for (let count = 0; count < 20_000; count++) wrong += Number(pull.readable) + Number(push.writable)
    for (let count = 0; count < 20; count++)
      wrong += (await pollOnce([pull], { timeout: 1 }).catch(() => [])).length
    interrupt(0n)
    return wrong
  },

  /** Counts the messages that pass a proxy intact. */
  async proxy() {
    const [source, front, back, sink] = [new Push(), new Pull(), new Push(), new Pull()]
    source.connect(await front.bind('inproc://front'))
    sink.connect(await back.bind('inproc://back'))
    const proxy = new Proxy(front, back)
    const running = proxy.run()
    interrupt(INTERVAL_MICROSECONDS)
    let whole = 0
    for (let round = 0; round < 100; round++) {
      const frames = Array.from({ length: FRAME_COUNT }, (_, index) => `${round}.${index}`)
      for (let count = 0; count < 100; count++) await source.send(frames)
      for (let count = 0; count < 100; count++) {
        const received = await sink.receive(WAIT_OPTIONS)
        if (received.join() === frames.join()) whole++
      }
    }
    interrupt(0n)
    proxy.terminate()
    await running
    source.close()
    sink.close()
    return whole
  },

  /** Counts the messages that reach a pending receive. */
  async receive() {
    using pull = new Pull()
    using push = new Push()
    push.connect(await pull.bind('inproc://waiting'))
    interrupt(INTERVAL_MICROSECONDS)
    let received = 0
    for (let count = 0; count < 2000; count++) {
      const waiting = pull.receive(WAIT_OPTIONS)
      await push.send(String(count))
      if (String(await waiting) === String(count)) received++
    }
    interrupt(0n)
    return received
  },
}

console.log(await scenarios[process.argv[2] ?? '']?.())
