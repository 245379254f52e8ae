import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { createHash, randomBytes } from 'node:crypto'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { type Device, device, type Place, type TransferProgress } from '../../src/index.ts'
import { type FileServer, HAS_FILE_SERVER, startFileServer } from '../bed/file-server.ts'
import { testFolder } from '../bed/folder.ts'
import { startPasswordServer } from '../bed/passwords.ts'

const IMAGE = randomBytes(9_000_001)

for (const protocol of ['sftp', 'scp'] as const)
  for (const transport of ['openssh', 'ssh2'] as const)
    describeWith('sshd', HAS_FILE_SERVER, `file transfer by ${protocol} with ${transport}`, () => {
      const { path, remove } = testFolder()
      const [image, copy] = [join(path, 'image.bin'), join(path, 'copy')]
      const opened: Device[] = []
      let server: FileServer
      const at = (place: Partial<Place> = {}): Device => {
        const made = device({ ...server.place, transport, ...place })
        opened.push(made)
        return made
      }
      // Only the first test has to find out the protocol
      const known = { protocol }
      const there = (name: string) => join(server.home, name)
      before(async () => {
        server = await startFileServer(protocol)
        writeFileSync(image, IMAGE)
        writeFileSync(there('image'), IMAGE)
      })
      beforeEach(() => writeFileSync(copy, 'old'))
      afterEach(async () => {
        await Promise.all(opened.splice(0).map((each) => each.close()))
        deepEqual(
          readdirSync(path).filter((name) => name.endsWith('.part')),
          [],
        )
      })
      after(async () => {
        await server.stop()
        remove()
      })

      it('uploads and downloads a file, with progress and a checksum', async () => {
        const host = at({ driver: 'linux' })
        const reports: TransferProgress[] = []
        const [bytes, checksum] = [IMAGE.length, `sha256:${createHash('sha256').update(IMAGE).digest('hex')}`]
        await host('cd /')
        mkdirSync(there('images'))
        const remote = 'images/image.bin'
        deepEqual(await host.upload(image, 'images', { progress: (now) => reports.push(now) }), {
          local: image,
          remote,
          bytes,
          protocol,
          checksum,
        })
        ok(readFileSync(there(remote)).equals(IMAGE))
        deepEqual(
          [reports[0], reports.at(-1)],
          [0, bytes].map((each) => ({ bytes: each, total: bytes })),
        )
        chmodSync(copy, 0o640)
        deepEqual(await host.download(remote, copy, known), {
          local: copy,
          remote,
          bytes,
          protocol,
          checksum,
        })
        ok(readFileSync(copy).equals(IMAGE))
        equal(statSync(copy).mode & 0o777, 0o640)
        equal(await host('pwd'), '/')
      })

      it('never interprets a file name as a glob, an option or a command', async () => {
        const host = at({ driver: 'linux' })
        const name = `-r a*'"; $(touch made) \`touch made\` ! \\ é`
        writeFileSync(copy, '')
        await host.upload(copy, name, known)
        ok(existsSync(there(name)) && !existsSync(there('made')))
        equal((await host.download('./-r a*', path, known).catch((error) => error)).name, 'TransferFailed')
        equal((await host.download(name, copy, known)).bytes, 0)
      })

      it('leaves the local file unchanged if a download fails', async () => {
        const host = at({ driver: 'linux' })
        const failure = { name: 'TransferFailed', device: '127.0.0.1' }
        await rejects(host.download('none', copy, known), {
          ...failure,
          message: /"none" .*No such file/,
          delivered: false,
        })
        const controller = new AbortController()
        const options = { ...known, signal: controller.signal, progress: () => controller.abort() }
        await rejects(host.download('image', copy, options), { name: 'Cancelled' })
        writeFileSync(there('shrinks'), '')
        truncateSync(there('shrinks'), 40e6)
        const shrink = () => truncateSync(there('shrinks'), 1)
        await rejects(
          host.download('shrinks', copy, { ...known, checksum: false, progress: shrink }),
          failure,
        )
        server.install('sha256sum', `echo ${'0'.repeat(64)} -`)
        await rejects(host.download('image', copy, known), {
          ...failure,
          message: /checksum 0{64} on the device/,
        })
        rmSync(there('../bin/sha256sum'))
        equal(readFileSync(copy, 'utf8'), 'old')
      })

      itOnLinux('reports a full disk and a missing folder', async () => {
        await rejects(at().upload(image, '/dev/full', known), {
          name: 'TransferFailed',
          message: /full|No space/,
        })
        await rejects(at().upload(image, 'none/a', known), {
          name: 'TransferFailed',
          message: /No such file/,
        })
      })

      it('downloads a single file with the option recursive', async () => {
        const [host, recursive] = [at(), true]
        writeFileSync(there('single'), 'new')
        equal((await host.download('single', copy, { recursive })).protocol, protocol)
        equal(readFileSync(copy, 'utf8'), 'new')
        if (protocol === 'sftp' || transport === 'openssh') return
        await rejects(host.download('none', copy, { recursive }), {
          name: 'TransferFailed',
          message: /No such file/,
        })
        await rejects(
          host.download(server.home, join(path, 'all'), { recursive }),
          /SFTP, which a folder needs/,
        )
      })

      it('works through a jump host', async () => {
        const gate = await startPasswordServer()
        const jump = {
          url: `ssh://ada:lovelace@127.0.0.1:${gate.port}`,
          identity: join(path, 'none'),
          knownHosts: join(path, 'known'),
        }
        try {
          equal((await at({ jump }).download('image', copy, known)).checksum, null)
          ok(readFileSync(copy).equals(IMAGE))
          deepEqual(gate.forwarded, [`127.0.0.1:${server.port}`])
        } finally {
          await gate.stop()
        }
      })

      if (protocol === 'scp')
        it('waits for the SCP acknowledgement if the device first prints the result of an image check', async () => {
          const take = `printf '\\0'; read -r mode size name; printf '\\0'; head -c $((size + 1)) >/dev/null`
          const upload = (end: string) => {
            server.install('scp', `${take}; printf 'Computed Hash SHA2: 1f\\r\\n${end}'`)
            return at().upload(image, 'a', { ...known, checksum: false })
          }
          equal((await upload('\\0')).bytes, IMAGE.length)
          await rejects(upload('\\1No space\\n'), { message: /on the device: "No space"/ })
          await rejects(upload('Signature not valid'), {
            message: /sent no acknowledgement.*Signature not valid/,
          })
        })

      if (protocol === 'scp')
        it('fails with a clear error if the device supports neither SFTP nor SCP, or stops responding', async () => {
          await rejects(at().upload(image, 'a', { protocol: 'sftp' }), { message: /does not start SFTP/ })
          server.install('scp', 'echo "scp: not found" >&2; exit 127')
          match(String(await at().upload(image, 'a').catch(String)), /neither SFTP nor SCP.*scp: not found/)
          server.install('scp', 'echo Welcome')
          await rejects(at().download('a', copy, known), { message: /"Welcome", which is not SCP/ })
          server.install('scp', 'printf "C0644 9 ../a\\nabc"; cat >/dev/null')
          await rejects(at().download('a', copy, { ...known, timeout: 1000 }), { name: 'Timeout' })
          equal(readFileSync(copy, 'utf8'), 'old')
        })
    })
