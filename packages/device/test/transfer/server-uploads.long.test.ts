import { deepEqual, equal, rejects } from 'node:assert/strict'
import { statSync } from 'node:fs'
import type { Device, TransferOptions } from '../../src/index.ts'
import { ROUTES } from '../bed/routes.ts'
import { describeWithSftp, proftpd, rclone, type SftpBed, subsystem } from '../bed/sftp-servers.ts'
import { checkServer, fillFolder, readTree, upload } from '../bed/trees.ts'

const recursive = true

/** A route, with or without `inPlace`. */
interface Way {
  readonly name: string
  readonly options: TransferOptions
  /** Returns the route's device. Its tests share one login. */
  getHost(): Device
}

function listWays(bed: SftpBed, routes: readonly (typeof ROUTES)[number][]): Way[] {
  return routes.flatMap((route) => {
    let host: Device | undefined
    const getHost = () => (host ??= bed.open(route))
    return [
      { name: route, options: {}, getHost },
      { name: `${route}, inPlace`, options: { inPlace: true }, getHost },
    ]
  })
}

function itReplacesLinksWithFiles(bed: SftpBed, ways: readonly Way[]): void {
  for (const { name: way, getHost, options } of ways)
    it(`replaces links with files, and writes through none (${way})`, async () => {
      // `early` is large, so the target of its broken link exists before its upload ends
      const local = 'for f in file chain end broken loop target; do printf $f >$f; done; seq 30000 >early'
      const remote = `ln -s ../shared/one file; ln -s end chain; ln -s ../shared/two end; ln -s ../shared/none broken
        ln -s loop loop; ln -s target early`
      deepEqual(await upload(bed, getHost(), [local, remote], options), { skipped: [], codes: [] })
      checkServer(bed, readTree(bed.local))
    })
}

for (const [name, server, routes] of [
  ['OpenSSH', subsystem('sftp-server'), ['ssh2']],
  ['an OpenSSH without lsetstat', subsystem('sftp-server', (path) => `${path} -P lsetstat`), ['ssh2']],
  ['ProFTPD', proftpd(), ROUTES],
  ['ProFTPD in a chroot', proftpd('DefaultRoot ~'), ['ssh2']],
] as const)
  describeWithSftp(server, `the upload of a folder with links to ${name}`, (bed) => {
    const ways = listWays(bed, routes)
    itReplacesLinksWithFiles(bed, ways)

    for (const { name: way, getHost, options } of ways)
      it(`creates and switches links, and changes none of their targets (${way})`, async () => {
        const local = `mkdir sub; printf own >own; ln -s ../shared/one new; ln -s ../shared/folder folder
          ln -s ../own sub/up; ln -s own first; ln -s first second; ln -s none broken; ln -s . self
          ln -s ../shared/two switched; ln -s ../shared/one same; ln -s sub current; ln -s own file`
        const remote = `ln -s ../shared/one switched; ln -s ../shared/one same; ln -s ../shared/folder current
          printf old >file`
        deepEqual(await upload(bed, getHost(), [local, remote], options), { skipped: [], codes: [] })
        checkServer(bed, readTree(bed.local))
      })

    it('replaces neither a folder with a link, nor a link to a folder with a file', async () => {
      const host = bed.open('ssh2')
      await rejects(
        upload(bed, host, ['ln -s ../shared/one a', 'mkdir a; printf old >a/b']),
        /cannot be created/,
      )
      checkServer(bed, { 'a/b': 'old' })
      await rejects(
        upload(bed, host, ['printf new >a', 'ln -s ../shared/folder a']),
        /a folder has that name/,
      )
      checkServer(bed, { a: '-> ../shared/folder' })
    })

    it('differs from that of a single file, which is written through a link', async () => {
      fillFolder(bed.local, 'printf new >a')
      fillFolder(bed.home, 'printf old >target; ln -s target a')
      await bed.open('ssh2').upload(`${bed.local}/a`, 'a', { recursive })
      deepEqual(readTree(bed.home), { a: '-> target', target: 'new' })
    })
  })

describeWithSftp(subsystem('gesftpserver'), 'the upload of a folder with links to gesftpserver', (bed) => {
  const ways = listWays(bed, ROUTES)
  itReplacesLinksWithFiles(bed, ways)

  for (const { name: way, getHost, options } of ways)
    it(`fails for a link before it copies a file, and lists the links with onError: 'continue' (${way})`, async () => {
      const local = 'mkdir r2; printf new >r2/a; ln -s r2 current; ln -s r2/a new'
      await rejects(upload(bed, getHost(), [local, 'ln -s r1 current'], options), {
        name: 'TransferFailed',
        message: /"app\/(current|new)" cannot be created.*set onError to 'continue'/,
      })
      checkServer(bed, { current: '-> r1' })

      const result = await getHost().upload(bed.local, 'app', { ...options, recursive, onError: 'continue' })
      deepEqual([result.failed?.map(({ path }) => path), result.skipped], [['current', 'new'], []])
      checkServer(bed, { 'r2/a': 'new', current: '-> r1' })
    })
})

describeWithSftp(rclone(), 'the upload of a folder to rclone', (bed) => {
  const scripts = ['printf new | tee a b', 'printf old | tee a b; chmod 600 a b'] as const

  const readMode = () => statSync(`${bed.home}/app/a`).mode & 0o777

  for (const { name: way, getHost, options } of listWays(bed, ROUTES))
    it(`keeps the mode of a replaced file (${way})`, async () => {
      deepEqual((await upload(bed, getHost(), scripts, options)).codes, [])
      checkServer(bed, { a: 'new', b: 'new' })
      equal(readMode(), 0o600)
    })

  it('renames with inPlace: false, which resets the mode', async () => {
    await upload(bed, bed.open('ssh2'), scripts, { inPlace: false })
    checkServer(bed, { a: 'new', b: 'new' })
    equal(readMode(), 0o644)
  })
})

for (const [name, command] of Object.entries({
  'refuses commands': (path: string) =>
    `case $SSH_ORIGINAL_COMMAND in sftp-server*) exec ${path}; esac; exit 1`,
  'ignores commands': (path: string) =>
    `case $SSH_ORIGINAL_COMMAND in sftp-server*) exec ${path}; esac; cat >/dev/null`,
}))
  describeWithSftp(
    subsystem('sftp-server', command),
    `the upload of a folder to an account that ${name}`,
    (bed) => {
      it('writes only the files in place whose modes suggest an ACL', async () => {
        const remote = 'printf old | tee a b; chmod 640 a; ln a a.hard; ln b b.hard'
        await upload(bed, bed.open('ssh2'), ['printf new | tee a b; ln -s a c', remote])
        checkServer(bed, { a: 'new', 'a.hard': 'new', b: 'new', 'b.hard': 'old', c: '-> a' })
      })
    },
  )
