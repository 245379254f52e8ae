import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { areProgramsRequired, describeWith } from '../../../../test/helpers/describe-with.ts'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { itIf } from '../../../../test/helpers/skip.ts'

/**
 * The programs needed to log in to the password server: the client, and `script` for the server's terminal.
 */
export const SSH_LOGIN: readonly string[] = ['ssh', 'script']

/**
 * Returns whether a program is in PATH. `script` must be the util-linux version, so it counts only on Linux.
 */
export function hasProgram(name: string): boolean {
  if (name === 'script' && !isLinux) return false
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, name)))
}

/** `describeWith` for programs in PATH. */
export function describeNeeding(
  programs: readonly string[],
  title: string,
  body: (this: Mocha.Suite) => void,
): void {
  const missing = programs.filter((name) => !hasProgram(name))
  describeWith(missing.join(' or '), missing.length === 0, title, body)
}

/** Like `describeNeeding`, for one test. */
export function itNeeding(programs: readonly string[], title: string, test: Mocha.AsyncFunc): void {
  const missing = programs.filter((name) => !hasProgram(name))
  const need = missing.join(' or ')
  if (missing.length > 0 && areProgramsRequired) it(title, () => assert.fail(`there is no ${need}`))
  else itIf(need, missing.length === 0)(title, test)
}
