import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describeWith, itWith } from '../../../../test/helpers/describe-with.ts'

/**
 * The programs needed to log in to the password server: the client, and `script` for the server's terminal.
 */
export const SSH_LOGIN: readonly string[] = ['ssh', 'script']

const readOutput = (program: string, option: string): string =>
  spawnSync(program, [option], { encoding: 'utf8' }).stdout ?? ''

/**
 * Returns whether a program is in PATH. `script` must be the util-linux version. Builds of busybox differ, so
 * name the applet, as in `busybox telnet`.
 */
export function hasProgram(name: string): boolean {
  const [program, applet] = name.split(' ')
  if (program === 'busybox' && applet) return readOutput(program, '--list').split('\n').includes(applet)
  if (name === 'script') return readOutput(name, '--version').includes('util-linux')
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
  itWith(missing.join(' or '), missing.length === 0)(title, test)
}
