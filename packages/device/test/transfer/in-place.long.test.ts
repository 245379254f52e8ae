import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { lstatSync, readdirSync, readFileSync, rmSync, watch, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import type { Hook } from '@czmq/remote'
import { until } from '../../../../test/helpers/until.ts'
import { startAgentFor } from '../bed/agent.ts'
import { czmqDevice } from '../bed/command.ts'
import { withDaemonHook } from '../bed/daemon-hook.ts'
import { testFolder } from '../bed/folder.ts'
import { describeWithHost } from '../bed/linux-host.ts'
import { ROUTES, useRoutes } from '../bed/routes.ts'

const IN_PLACE = { recursive: true, inPlace: true } as const
const UNCHECKED = { recursive: true, checksum: false } as const
const sh = (cwd: string, script: string) =>
  execFileSync('sh', ['-ec', `umask 22; ${script}`], { cwd, encoding: 'utf8' })

/** The same as `chmod 600` and `setfacl -m u:7:r`. */
const ACL = '02000000 01000600ffffffff 0200040007000000 04000000ffffffff 10000400ffffffff 20000000ffffffff'
/** What is in a file's place, and the script that puts it at `$f`. */
const WRITABLE = {
  nothing: ':',
  shorter: 'echo old >$f; chmod 640 $f',
  longer: 'seq 99999 >$f',
  foreign: 'echo old >$f; chmod 666 $f',
  hardLink: 'echo old >$f; ln $f $f.other',
  acl: `echo old >$f; python3 -Sc "import os; os.setxattr('$f', 'system.posix_acl_access', bytes.fromhex('${ACL}'))"`,
  link: 'echo old >target; ln -s target $f',
  brokenLink: 'ln -s nowhere $f',
}
const REFUSED = {
  readOnly: 'echo old >$f; chmod 444 $f',
  folder: 'mkdir $f',
  folderLink: 'ln -s . $f',
  pipe: 'mkfifo $f',
  program: 'cp /bin/cat $f',
}
const FILE_BYTES = 200_000
const ENDINGS = {
  success: /^$/,
  'a refused file': /^TransferFailed.*cannot be written/,
  "onError: 'continue'": /^folder,folderLink,pipe,program,readOnly$/,
  'a cancel': /^Cancelled/,
  'a cut link': /^(ConnectionLost|TransferFailed).*may be partial/s,
}

/** Returns the kind, mode, mark of an ACL, link count, owner, group and checksum of each entry. */
function describeEntries(folder: string): Record<string, string> {
  const entries: Record<string, string> = {}
  const script =
    "ls -lnA | awk 'NR > 1 { print $1, $2, $3, $4, $9 }'; find * -ignore_readdir_race -type f -exec cksum {} +"
  for (const [, facts, name = ''] of sh(folder, script).matchAll(/^(.* )(\S+)$/gm))
    entries[name] = `${entries[name] ?? ''}${facts}`
  return entries
}

describeWithHost('the option inPlace', (server) => {
  const { path, remove } = testFolder()
  const [near, far] = [`${path}/near`, `${server.homeOf('ada')}/app`]
  const { link, open } = useRoutes(server)
  const prepare = (local: string, remote: string) =>
    sh(
      path,
      `rm -rf near ${far}; mkdir near ${far}; cd near; ${local}; cd ${far}; ${remote}; chown -hR $(stat -c %u ..):100 ..`,
    )
  const observe = (onChunk: (bytes: number) => unknown) =>
    link.stallWhen(
      (bytes) => onChunk(bytes) === 'cut',
      () => link.cut(),
    )
  afterEach(() => observe(() => {}))
  after(remove)

  /** Makes a local file for each of `names`, fills all places on the device, and runs the program. */
  async function fillPlaces(names: readonly string[]): Promise<AsyncDisposable> {
    prepare(
      ':',
      Object.entries({ ...WRITABLE, ...REFUSED })
        .map(([name, script]) => `f=${name}; ${script}`)
        .join('; '),
    )
    sh(far, 'chown 7 foreign')
    for (const name of names)
      writeFileSync(`${near}/${name}`, Buffer.alloc(FILE_BYTES, name), { mode: 0o700 })
    const program = spawn(`${far}/program`, { argv0: 'cat' })
    await once(program, 'spawn')
    return {
      [Symbol.asyncDispose]: async () => {
        program.kill()
        await once(program, 'close')
      },
    }
  }

  let afterScp: Record<string, string>
  before(async () => {
    // scp would wait for the pipe's reader, and write through the links
    const names = Object.keys({ ...WRITABLE, ...REFUSED }).filter((name) => name !== 'pipe')
    await using _ = await fillPlaces(names)
    sh(far, 'rm link brokenLink')
    await rejects(
      promisify(execFile)('scp', ['-F', server.sshConfig, ...names, 'ada@127.0.0.1:app'], { cwd: near }),
      { code: 1 },
    )
    afterScp = describeEntries(far)
  })

  for (const route of ROUTES) {
    for (const [ending, expected] of Object.entries(ENDINGS))
      it(`leaves each entry as scp does, or untouched, or named in the error after ${ending} (${route})`, async () => {
        const onError = ending.startsWith('onError') ? 'continue' : 'stop'
        const hasRefusals = onError === 'continue' || ending === 'a refused file'
        await using _ = await fillPlaces(Object.keys({ ...WRITABLE, ...(hasRefusals && REFUSED) }))
        const [before, controller] = [describeEntries(far), new AbortController()]
        let left = 3 * FILE_BYTES
        observe((bytes) => {
          left -= bytes
          if (left < 0 && ending === 'a cancel') controller.abort()
          return left < 0 && ending === 'a cut link' && 'cut'
        })
        const outcome = await open(route)
          .upload(near, far, { ...IN_PLACE, onError, signal: controller.signal })
          .then(({ failed = [] }) => failed.map((each) => each.path).join(), String)
        match(outcome, expected)
        const now = describeEntries(far)
        if (ending === 'success' || onError === 'continue') return deepEqual(now, afterScp)
        for (const name of Object.keys({ ...before, ...now })) {
          const isNamed =
            ending === 'a cut link' && outcome.includes(`"${far}/${name.replace('.other', '')}"`)
          ok(isNamed || [before[name], afterScp[name]].includes(now[name]), `${name} is ${now[name]}`)
        }
      })

    it(`uses no other name for files and links (${route})`, async () => {
      prepare('echo new | tee a b; ln -s a c; ln -s a d', 'echo old | tee a c; chmod 640 a')
      const seen = new Set<string | null>()
      const watcher = watch(far, (_, name) => seen.add(name))
      try {
        await open(route).upload(near, far, { ...UNCHECKED, inPlace: true })
        sh(far, ': >end')
        await until(() => seen.has('end'))
      } finally {
        watcher.close()
      }
      deepEqual([[...seen].sort().join(), sh(far, 'readlink c d')], ['a,b,c,d,end', 'a\na\n'])
    })

    it(`is not needed to keep an ACL without a checksum, and other files are still renamed (${route})`, async () => {
      prepare(
        'echo new | tee acl group',
        `f=acl; ${WRITABLE.acl}; echo old >group; chmod 640 group; ln group hard`,
      )
      const reports: number[] = []
      const progress = ({ bytes }: { bytes: number }) => reports.push(bytes)
      const { files } = await open(route).upload(near, far, { ...UNCHECKED, progress })
      deepEqual([files, reports.at(-1), sh(far, 'cat acl group hard')], [2, 8, 'new\nnew\nold\n'])
      match(sh(far, 'ls -l acl'), /^-rw-r-----\+/)
    })

    for (const [old, script] of Object.entries({ new: ':', existing: 'echo old | tee a b' }))
      it(`is the remedy if the temporary files of ${old} files vanish (${route})`, async () => {
        const host = open(route)
        prepare('echo new | tee a b', script)
        observe(() => {
          for (const name of readdirSync(far))
            if (name.endsWith('.part')) rmSync(`${far}/${name}`, { force: true })
        })
        await rejects(host.upload(near, far, UNCHECKED), {
          name: 'TransferFailed',
          message: /app\/[ab]" has vanished.*inPlace: true/,
        })
        equal(sh(far, 'grep -r new . || :'), '')

        await host.upload(near, far, { ...UNCHECKED, inPlace: true })
        equal(sh(far, 'cat a b'), 'new\nnew\n')
      })
  }

  it('names the partial files on a full disk', async () => {
    prepare('head -c 5000000 /dev/zero | tee a >b', ':')
    await rejects(
      open('ssh2').upload(near, '/run/small', IN_PLACE),
      /may be full.*partial: "\/run\/small\/[ab]"/,
    )
  })

  it('is accepted for a single file by SCP', async () => {
    prepare('echo new >a', 'echo old >a; ln a hard')
    const [host, options] = [open('ssh2'), { ...UNCHECKED, inPlace: true, protocol: 'scp' } as const]
    await host.upload(`${near}/a`, far, options)
    equal(sh(far, 'cat hard'), 'new\n')
  })

  it('is refused for a client before 0.5.0, which sends its folder under another name', async () => {
    prepare('echo new >a', 'echo old >a; ln a hard')
    let isRenamed = false
    const rename: Hook = ({ method, args }, next) => {
      const sent = Object(Object.values(args)[1])
      if (method === 'transfer') {
        sent.inPlaceSource = sent.folderSource
        isRenamed = delete sent.folderSource
      }
      return next()
    }
    const { host, stop } = await withDaemonHook(rename, () => startAgentFor(server.placeOf('ada')))
    await rejects(
      host.upload(near, far, IN_PLACE).finally(stop),
      /This client is too old. Update it to 0.6.0/,
    )
    deepEqual([isRenamed, sh(far, 'cat hard')], [true, 'old\n'])
  })

  it('must be a boolean', () =>
    rejects(
      open('ssh2').upload(near, far, { recursive: true, inPlace: 'no' as never }),
      /^TypeError: inPlace is string/,
    ))

  for (const flags of [[], ['--in-place'], ['--no-in-place']])
    it(`is passed on by czmq-device to the devices of an inventory (${flags[0] ?? 'no flag'})`, async () => {
      prepare('echo new >a', 'echo old >a; chmod 640 a; ln a hard')
      writeFileSync(`${path}/hosts.json`, JSON.stringify([{ url: 'ssh://ada@127.0.0.1' }]))
      const hosts = ['-F', server.sshConfig, '-i', `${path}/hosts.json`, '--connect-timeout', '1m']
      const { code, err } = await czmqDevice(['upload', '-r', near, far, ...flags, ...hosts])
      deepEqual([code, err, readFileSync(`${far}/a`, 'utf8')], [0, '', 'new\n'])
      equal(lstatSync(`${far}/a`).nlink, flags[0] === '--in-place' ? 2 : 1)
    })
})
