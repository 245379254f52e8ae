import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { chmodSync, statSync } from 'node:fs'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import type { Device, TransferOptions } from '../../src/index.ts'
import { ROUTES } from '../bed/routes.ts'
import { describeWithSftp, proftpd, rclone, type SftpBed, subsystem } from '../bed/sftp-servers.ts'
import { checkServer, fillFolder, observe, readTree, upload } from '../bed/trees.ts'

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

  for (const route of ROUTES)
    it(`warns each client once that a replaced file may have lost its mode (${route})`, async () => {
      for (const host of [bed.open(route), bed.open(route)]) {
        deepEqual((await upload(bed, host, [scripts[0], ':'])).codes, [])
        deepEqual((await upload(bed, host, scripts, { inPlace: false })).codes, [])
        const warnings = await collectWarnings(() => host.upload(bed.local, 'app', { recursive }))
        deepEqual(
          warnings.map(({ code }) => code),
          ['CZMQ_DEVICE_OWNER_UNKNOWN'],
        )
        match(String(warnings), /"app\/[ab]".*owner and mode.*inPlace: true/)
        deepEqual((await upload(bed, host, scripts)).codes, [])
        checkServer(bed, { a: 'new', b: 'new' })
      }
    })

  it('keeps the mode with inPlace, and does not warn', async () => {
    deepEqual((await upload(bed, bed.open('ssh2'), scripts, { inPlace: true })).codes, [])
    checkServer(bed, { a: 'new', b: 'new' })
    equal(statSync(`${bed.home}/app/a`).mode & 0o777, 0o600)
  })

  it('leaves all files private after the remedy of CZMQ_DEVICE_OWNER_UNKNOWN', async () => {
    const host = bed.open('ssh2')
    const replaced = ['app/a', 'app/b']
    const readModes = () => replaced.map((file) => statSync(`${bed.home}/${file}`).mode & 0o777)
    const uploadInPlace = () => observe(() => host.upload(bed.local, 'app', { recursive, inPlace: true }))
    await upload(bed, host, scripts, { inPlace: true })
    const warning = String(await collectWarnings(() => host.upload(bed.local, 'app', { recursive })))
    await uploadInPlace()
    deepEqual(readModes(), [0o644, 0o644], 'inPlace alone restores nothing')

    const named = replaced.filter((file) => warning.includes(`"${file}"`))
    const toRestore = warning.includes('restore them for all replaced files') ? replaced : named
    for (const file of toRestore) chmodSync(`${bed.home}/${file}`, 0o600)
    match(warning, /and set inPlace: true/)
    fillFolder(bed.local, 'printf newer | tee a b')
    deepEqual((await uploadInPlace()).codes, [])
    checkServer(bed, { a: 'newer', b: 'newer' })
    deepEqual(readModes(), [0o600, 0o600])
  })
})
