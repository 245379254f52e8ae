// How a Node engine ends: as a program does, when its event loop has nothing left to do.

/** Milliseconds after which timers, servers and connections no longer keep it running. */
const GRACE = 1000
/** Work that ends by itself: reading and writing files, and writing to sockets. The host limits the wait for it. */
const REQUEST = /Req|^(?:Simple)?(?:Write|Shutdown)Wrap/

export function exitWhenDone(): void {
  const check = () => {
    if (process.getActiveResourcesInfo().some((name) => REQUEST.test(name))) setTimeout(check, 10).unref()
    else process.exit()
  }
  setTimeout(check, GRACE).unref()
}
