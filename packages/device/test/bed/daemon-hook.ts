import { Daemon, type Hook } from '@czmq/remote'

/** Runs `start`, and adds `hook` to each daemon that is started meanwhile, such as a nameserver's daemon. */
export async function withDaemonHook<T>(hook: Hook, start: () => Promise<T>): Promise<T> {
  const { start: startDaemon } = Daemon
  Daemon.start = async (options) => {
    const daemon = await startDaemon.call(Daemon, options)
    daemon.use(hook)
    return daemon
  }
  try {
    return await start()
  } finally {
    Daemon.start = startDaemon
  }
}
