import { execFileSync } from 'node:child_process'

const PROBE = `
  const load = () => import('data:text/javascript,const a b').catch((error) => error)
  process.stdout.write(String((await load()) === (await load())))`

/** Whether this Node keeps a module's syntax error for later imports. Newer versions read the module again. */
export function repeatsSyntaxErrors(): boolean {
  return execFileSync(process.execPath, ['--input-type=module', '-e', PROBE], { encoding: 'utf8' }) === 'true'
}
