#!/usr/bin/env node
import { finish, interrupted, reportedCode } from './ending.ts'
import { watchOutput } from './output.ts'
import { program } from './program.ts'

/**
 * The entry point of the `czmq` command. It lives in this package because `npx --no czmq` runs the command of
 * the package with that name.
 */
watchOutput()
let code = 0
try {
  await Promise.race([program().parseAsync(), interrupted])
} catch (error) {
  code = reportedCode(error)
}
await finish(code)
