import { type Context, type ContextOptions, type Daemon, ping, type Remote } from '../../src/index.ts'
import { useFixtures } from './fixtures.ts'

/** A daemon that provides an object as `com.foo.it`, and a connected client. */
export interface Served<T> {
  daemon: Daemon
  com: Context
  proxy: Remote<T>
}

/** Returns a function that serves an object until the end of the current test of the calling suite. */
export function useServe(
  fixtures: ReturnType<typeof useFixtures> = useFixtures(),
): <T extends object>(object: T, options?: ContextOptions) => Promise<Served<T>> {
  const { daemon: start, context } = fixtures
  return async <T extends object>(object: T, options?: ContextOptions) => {
    const [daemon, com] = [await start(), context(options)]
    daemon.provide('com.foo.it', object)
    const proxy = com.connect<T>(daemon.address, 'com.foo.it')
    await ping(proxy, { timeout: 60_000 })
    return { daemon, com, proxy }
  }
}

/** Reads a stream to its end. */
export async function collect(stream: AsyncIterable<unknown>): Promise<unknown[]> {
  const items: unknown[] = []
  for await (const each of stream) items.push(each)
  return items
}
