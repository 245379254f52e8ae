import { equal } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'
import { Link } from '../endings/link.ts'

const [NAMES, FILE_BYTES] = [['a', 'b', 'c'.repeat(255)], 100_000]

for (const denied of ['rename,posix-rename,remove', 'rename,posix-rename', 'posix-rename', 'fsetstat'])
  describeWith('sshd', HAS_SSHD, `the upload of a folder to an sshd that denies ${denied}`, () => {
    const [{ path, remove }, link] = [testFolder(), new Link()]
    let server: Sshd
    before(async () => {
      server = await startSshd(['Subsystem sftp internal-sftp'], () => `internal-sftp -P ${denied}`)
    })
    after(async () => {
      link.close()
      await server.stop()
      remove()
    })

    it('sends new and existing files once, and leaves nothing else', async () => {
      const url = new URL(`${server.place.url}/linux`)
      url.port = String(await link.open(server.port))
      await using host = device({ ...server.place, url: url.href }, { connectTimeout: 60_000 })
      mkdirSync(`${path}/near`)
      for (const round of ['new', 'existing']) {
        for (const name of NAMES) writeFileSync(`${path}/near/${name}`, randomBytes(FILE_BYTES))
        let sent = 0
        const count = (bytes: number) => {
          sent += bytes
          return false
        }
        link.stallWhen(count, () => {})
        await host.upload(`${path}/near`, `${path}/far`, { recursive: true, checksum: false })
        execFileSync('diff', ['-r', 'near', 'far'], { cwd: path })
        equal(Math.floor(sent / FILE_BYTES), NAMES.length, `${round} files took ${sent} bytes`)
      }
    })
  })
