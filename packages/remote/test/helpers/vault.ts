import {
  type Context,
  current,
  type Daemon,
  type DaemonOptions,
  method,
  oneway,
  type ProvideOptions,
  type Remote,
} from '../../src/index.ts'
import { useFixtures } from './fixtures.ts'

export class Vault {
  @method open(): { who(): string | undefined } {
    return this
  }

  @method who(): string | undefined {
    return current().user?.name
  }

  @method *items(): Generator<number> {
    yield* [1, 2]
  }

  @oneway note(): void {}
}

/** Returns a function that provides a {@link Vault} for the current test, and connects to it. */
export function useVault(): (
  options: Partial<DaemonOptions>,
  provideOptions?: ProvideOptions,
) => Promise<{ daemon: Daemon; com: Context; vault: Remote<Vault> }> {
  const { daemon: start, context } = useFixtures()
  return async (options, provideOptions = {}) => {
    const [daemon, com] = [await start(options), context()]
    daemon.provide('com.foo.vault', Vault, provideOptions)
    return { daemon, com, vault: com.connect<Vault>(daemon.address, 'com.foo.vault') }
  }
}
