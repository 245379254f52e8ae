import { equal, ok, rejects } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, driver } from '../../src/index.ts'
import { type FileServer, HAS_FILE_SERVER, startFileServer } from '../bed/file-server.ts'

const INITIAL_CONTENT = Buffer.from('an old line\n'.repeat(50_000))

for (const protocol of ['sftp', 'scp'] as const)
  describeWith('sshd', HAS_FILE_SERVER, `downloading a log file by ${protocol}`, () => {
    let server: FileServer
    before(async () => {
      server = await startFileServer(protocol)
      const checksum = { command: 'sha256sum %p', algorithm: 'sha256' } as const
      driver({ name: 'whole-files', extends: 'linux', transfer: { shell: true, checksum } })
    })
    after(() => server.stop())

    /** `change` is called at the start and at the end of the copy. */
    async function download(name: string, change: (log: string, bytes: number) => void) {
      const [log, local] = [join(server.home, 'log'), join(server.home, 'copy')]
      writeFileSync(log, INITIAL_CONTENT)
      await using host = device({ ...server.place, driver: name })
      const result = await host.download('log', local, {
        protocol,
        progress: ({ bytes }) => change(log, bytes),
      })
      return { ...result, copy: readFileSync(local) }
    }

    for (const name of ['linux', 'whole-files']) {
      it(`returns at least the initial content if the file grows meanwhile: ${name}`, async () => {
        const { copy, checksum } = await download(name, (log) => appendFileSync(log, 'a new line\n'))
        ok(copy.subarray(0, INITIAL_CONTENT.length).equals(INITIAL_CONTENT))
        equal(checksum, name === 'linux' ? `sha256:${createHash('sha256').update(copy).digest('hex')}` : null)
      })

      it(`fails the checksum if the file is rewritten meanwhile: ${name}`, () =>
        rejects(
          download(
            name,
            (log, bytes) => bytes === INITIAL_CONTENT.length && writeFileSync(log, `new${INITIAL_CONTENT}`),
          ),
          { name: 'TransferFailed', message: /checksum/ },
        ))
    }
  })
