#!/usr/bin/env node
import { flushAndExit, installSignalHandlers, reportError } from './ending.ts'
import { createProgram } from './program.ts'

/** The entry point of the `czmq-device` command. Nothing imports this file. */
installSignalHandlers()
try {
  // Without the argument, commander takes the script for an argument if Electron acts as Node.js
  await createProgram().parseAsync(process.argv)
} catch (error) {
  reportError(error)
}
await flushAndExit()
