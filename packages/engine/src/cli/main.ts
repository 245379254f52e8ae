#!/usr/bin/env node
import { CommanderError } from 'commander'
import { program } from './program.ts'

/** The entry point of the `czmq-engine` command. */
const [FAILURE, USAGE] = [1, 2]

function codeOf(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE
  const { name = 'Error', message = String(error) } = error instanceof Error ? error : {}
  process.stderr.write(`czmq-engine: ${message}\n`)
  return name === 'ConfigurationError' ? USAGE : FAILURE
}

let code = 0
try {
  await program().parseAsync()
} catch (error) {
  code = codeOf(error)
}
if (!process.stdout.destroyed)
  await new Promise<void>((resolve) => void process.stdout.write('', () => resolve()))
process.exit(code)
