// Lets a Node.js engine exit like any program, once its event loop is empty.

/** The time after which timers, servers and connections no longer keep the engine alive. */
const EXIT_GRACE_MS = 1000
/**
 * Matches pending operations that finish by themselves: file I/O and socket writes. The host limits how long
 * they may take.
 */
const PENDING_IO_RESOURCE = /Req|^(?:Simple)?(?:Write|Shutdown)Wrap/

export function exitWhenDone(): void {
  const check = () => {
    if (process.getActiveResourcesInfo().some((name) => PENDING_IO_RESOURCE.test(name)))
      setTimeout(check, 10).unref()
    else process.exit()
  }
  setTimeout(check, EXIT_GRACE_MS).unref()
}
