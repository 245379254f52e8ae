#!/usr/bin/env node
import { execute } from './execute.ts'

/** The command `czmq-remote`; nothing imports this file. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** Commands that signals are meant to end. */
const SERVES = ['ns', 'run', 'echo', 'http', 'pyro']
const ended = new AbortController()
let caught: NodeJS.Signals | null = null

function interrupt(name: NodeJS.Signals): void {
  caught = name
  // A second one ends the process at once
  for (const each of SIGNALS) process.removeListener(each, interrupt)
  ended.abort(new Error(name))
}

for (const each of SIGNALS) process.on(each, interrupt)
process.stdout.on('error', (error) => ended.abort(error))

const { stdin, stdout, stderr, env } = process
const args = process.argv.slice(2)
const code = await execute(args, { stdin, stdout, stderr, env, signal: ended.signal })
for (const each of SIGNALS) process.removeListener(each, interrupt)
if (caught !== null && !SERVES.includes(args[0] ?? '')) process.kill(process.pid, caught)
if (!stdout.destroyed) await new Promise<void>((resolve) => void stdout.write('', () => resolve()))
process.exit(code)
