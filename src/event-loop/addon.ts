import { setTimeout } from '../common/timers.ts'
import { addon } from '../raw/library/addon.ts'
import type { Addon } from '../raw/library/addon-interface.ts'
import type { IoBackend, Watcher } from './watcher.ts'

/** Returns the backend that uses the addon's uv_poll, or null if the addon is not available. */
export function addonBackend(): IoBackend | null {
  const found = addon()
  return (
    found && {
      kind: 'addon',
      watch: (descriptor, onReady) => new AddonWatcher(found, descriptor, onReady),
      yieldCore: found.yieldCore,
      drain: (socket, into, limit, properties) => {
        const count = found.drain(socket, into.slab, into.offset, into.sizes, into.large, limit, properties)
        if (into.large.length > 0) freeLater(found)
        return count
      },
      receiveInto: found.receiveInto,
      sender: found.sender,
      partsSender: found.partsSender,
    }
  )
}

/**
 * How many milliseconds the addon pools the memory of garbage-collected frames before it is told to free that
 * memory; see `native/io/receive-pool.c`.
 */
const POOL_RETENTION_MS = 1000
let isFreeScheduled = false

function freeLater(addon: Addon): void {
  if (isFreeScheduled) return
  isFreeScheduled = true
  setTimeout(() => {
    isFreeScheduled = false
    addon.freeCollected()
  }, POOL_RETENTION_MS).unref()
}

/**
 * Wraps a watcher of the addon. It is a class, because an object with five closures would take 400 bytes for
 * each socket.
 */
class AddonWatcher implements Watcher {
  readonly #addon: Addon
  readonly #nativeWatcher: object

  constructor(addon: Addon, descriptor: number, onReady: () => void) {
    this.#addon = addon
    this.#nativeWatcher = addon.watch(descriptor, onReady)
  }

  start(): void {
    this.#addon.start(this.#nativeWatcher)
  }

  stop(): void {
    this.#addon.stop(this.#nativeWatcher)
  }

  ref(): void {
    this.#addon.reference(this.#nativeWatcher)
  }

  unref(): void {
    this.#addon.unreference(this.#nativeWatcher)
  }

  close(): void {
    this.#addon.close(this.#nativeWatcher)
  }
}
