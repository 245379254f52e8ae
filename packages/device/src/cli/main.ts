#!/usr/bin/env node
import { flushAndExit, installSignalHandlers, reportError } from './ending.ts'
import { createProgram } from './program.ts'

/** The entry point of the `czmq-device` command. Nothing imports this file. */
installSignalHandlers()
try {
  await createProgram().parseAsync()
} catch (error) {
  reportError(error)
}
await flushAndExit()
