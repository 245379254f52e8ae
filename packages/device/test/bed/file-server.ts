import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { HAS_SSHD, type Sshd, startSshd } from './sshd.ts'

const SFTP_SERVER = '/usr/lib/openssh/sftp-server'
export const HAS_FILE_SERVER: boolean = HAS_SSHD && existsSync(SFTP_SERVER)

/** An sshd with its own home folder. */
export interface FileServer extends Sshd {
  readonly home: string
  /** Installs a shell script that shadows a program in the server's sessions. */
  install(name: string, script: string): void
}

/** @param protocol if `scp`, the server refuses SFTP */
export async function startFileServer(protocol: 'sftp' | 'scp'): Promise<FileServer> {
  let [home, programs] = ['', '']
  const install = (name: string, script: string) =>
    writeFileSync(join(programs, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const sshd = await startSshd(protocol === 'sftp' ? ['Subsystem sftp sftp-server'] : [], (folder) => {
    home = join(folder, 'home')
    programs = join(folder, 'bin')
    for (const each of [home, programs]) mkdirSync(each)
    const environment = `export HOME=${home} PATH=${programs}:/usr/lib/openssh:$PATH`
    return `${environment}; cd; exec sh -c "\${SSH_ORIGINAL_COMMAND:-exec bash --norc}"`
  })
  return { ...sshd, home, install }
}
