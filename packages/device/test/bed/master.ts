import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { until } from '../../../../test/helpers/until.ts'
import type { Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import type { Sshd } from './sshd.ts'

export interface Master extends AsyncDisposable {
  /** A target that has no key, so that it can log in only through the master. */
  readonly place: Place & { sshConfig: string }
  readonly process: ChildProcess
}

/** Opens a master connection, as a user's own terminal would. */
export async function openMaster({ place: { url, identity = '' } }: Sshd): Promise<Master> {
  const { path, remove } = testFolder()
  const sshConfig = `${path}/config`
  writeFileSync(
    sshConfig,
    `ControlMaster auto\nControlPath ${path}/master\nUserKnownHostsFile ${path}/known
    StrictHostKeyChecking accept-new\nIdentityFile none\nIdentityAgent none\n`,
  )
  const child = spawn('ssh', ['-NF', sshConfig, '-i', identity, url], { stdio: 'ignore' })
  const exited = once(child, 'exit')
  await until(() => existsSync(`${path}/master`))
  return {
    place: { url, sshConfig, driver: 'linux' },
    process: child,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await exited
      remove()
    },
  }
}
