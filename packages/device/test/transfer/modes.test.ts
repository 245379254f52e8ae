import { deepEqual } from 'node:assert/strict'
import { statSync } from 'node:fs'
import { describeWithSftp, subsystem } from '../bed/sftp-servers.ts'
import { fillFolder } from '../bed/trees.ts'

describeWithSftp(subsystem('sftp-server'), 'a transfer', (bed) => {
  it('keeps private files and folders private, and keeps the mode of a replaced file', async () => {
    const { local, home } = bed
    fillFolder(local, 'mkdir -m 700 keys; echo a >keys/a; chmod 600 keys/a; echo a >old; chmod 644 old')
    fillFolder(home, 'echo b >old; chmod 700 old')
    const host = bed.open('ssh2')
    await host.upload(local, '.', { recursive: true })
    await host.download('keys', `${local}/copy`, { recursive: true })
    for (const name of ['new', 'old']) await host.download('old', `${local}/${name}`)
    const readModes = (folder: string, names: string[]) =>
      names.map((each) => statSync(`${folder}/${each}`).mode & 0o777)
    deepEqual(readModes(home, ['keys', 'keys/a', 'old']), [0o700, 0o600, 0o700])
    deepEqual(readModes(local, ['copy', 'copy/a', 'new', 'old']), [0o700, 0o600, 0o600, 0o644])
  })
})
