import { program } from './child.ts'

/** Returns the arguments of `sh` that run `setup`, and then the program. */
export function shellArguments(setup: string, code: string): string[] {
  const node = [process.execPath, '--input-type=module', '--eval', program(code)]
  return ['-c', `PATH=$PATH:/usr/sbin:/sbin; ${setup} && exec "$@"`, '-', ...node]
}
