import { deepEqual, equal, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { describeWithSftp, proftpd, subsystem } from '../bed/sftp-servers.ts'
import { checkServer, fillFolder, readTree, upload } from '../bed/trees.ts'

const recursive = true

for (const [name, server] of Object.entries({ ProFTPD: proftpd(), gesftpserver: subsystem('gesftpserver') }))
  describeWithSftp(server, `the transfer of a folder with ${name}`, (bed) => {
    const { home, local, link, open } = bed
    const readMode = (path: string) => statSync(path).mode & 0o777

    for (const inPlace of [false, true]) {
      it(`copies nested, empty and large entries in both directions (inPlace: ${inPlace})`, async () => {
        fillFolder(home, '')
        fillFolder(
          local,
          'mkdir -p a/b/empty; cd a; seq 200000 >b/large; : >none; echo >"é *"; echo >run; chmod 755 run',
        )
        const host = open('openssh')
        equal((await host.upload(`${local}/a`, 'app', { recursive, inPlace })).files, 4)
        equal((await host.download('app', `${local}/copy`, { recursive })).files, 4)
        for (const copy of [`${home}/app`, `${local}/copy`]) {
          execFileSync('diff', ['-r', `${local}/a`, copy])
          equal(readMode(`${copy}/run`), 0o755)
        }
      })

      it(`keeps a replaced file's mode, and lists a refused file (inPlace: ${inPlace})`, async () => {
        fillFolder(local, 'printf new | tee private locked')
        fillFolder(home, 'printf old | tee private locked; chmod 600 private; chmod 444 locked')
        const { failed } = await open('ssh2').upload(local, '.', { recursive, inPlace, onError: 'continue' })
        deepEqual(
          failed?.map(({ path }) => path),
          ['locked'],
        )
        deepEqual(readTree(home), { private: 'new', locked: 'old' })
        equal(readMode(`${home}/private`), 0o600)
      })
    }

    it('keeps the old file after a cancel, and removes the temporary file', async () => {
      const controller = new AbortController()
      let left = 200_000
      const cancelLater = (bytes: number) => {
        left -= bytes
        if (left < 0) controller.abort()
        return false
      }
      link.stallWhen(cancelLater, () => {})
      const scripts = ['head -c 2000000 /dev/zero >a', 'printf old >a'] as const
      await rejects(upload(bed, open('ssh2'), scripts, { signal: controller.signal }), { name: 'Cancelled' })
      checkServer(bed, { a: 'old' })
    })

    it('keeps the old file after a lost connection', async () => {
      link.stallAfter(200_000, () => link.cut())
      const scripts = ['head -c 2000000 /dev/zero >a', 'printf old >a'] as const
      await rejects(upload(bed, open('ssh2'), scripts), /Temporary files .* may be left/)
      equal(readTree(home)['app/a'], 'old')
    })
  })
