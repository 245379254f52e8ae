#!/usr/bin/env node
import { finish, report, watchEnding } from './ending.ts'
import { program } from './program.ts'

/** The entry point of the `czmq-device` command. Nothing imports this file. */
watchEnding()
try {
  await program().parseAsync()
} catch (error) {
  report(error)
}
await finish()
