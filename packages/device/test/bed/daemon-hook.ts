import { Daemon, type Hook } from '@czmq/remote'

/** Runs `start`, and adds a hook to each daemon that it starts, such as that of a nameserver or an agent. */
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
