// A host of engines, as `czmq-engine` starts it, and a program that keeps its engines busy.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { Engines } from '@czmq/engine'

const COMMAND = join(
  dirname(createRequire(import.meta.url).resolve('@czmq/engine/package.json')),
  'dist/cli/main.js',
)

export async function startEngines(nameserver: string, address: string): Promise<AsyncDisposable> {
  const args = [
    '--nameserver',
    nameserver,
    '--address',
    address,
    '--service',
    '/engines/lab/1',
    '--count',
    '2',
  ]
  const host = spawn(process.execPath, [COMMAND, ...args, '--tag', 'batch', '--grace', '0'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  const ended = once(host, 'exit')
  // Stop the host even if this program crashes
  process.once('exit', () => host.kill())
  const engines = await Engines.find({ nameserver, session: 'reports', connectTimeout: 60_000 })
  const render = (pages: number): Promise<number> =>
    new Promise((resolve) => setTimeout(resolve, 100 * pages, pages))
  // The map rejects when the engines are closed
  const working = engines
    .map(render, reports())
    .toArray()
    .catch(() => undefined)
  return {
    async [Symbol.asyncDispose]() {
      await engines.close()
      host.kill()
      await Promise.all([working, ended])
    },
  }
}

/** Yields an endless series of report sizes, in pages. */
function* reports(): Generator<number> {
  for (;;) yield 2 + Math.floor(8 * Math.random())
}
