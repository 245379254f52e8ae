import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { Context, Nameserver } from '@czmq/remote'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { itWithSharedClock } from '../../../../test/helpers/shared-clock.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { Agent, devices } from '../../src/agent.ts'
import { type Device, device, Inventory, type TransferOptions, type Transferred } from '../../src/index.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'
import { describeWithHost } from '../bed/linux-host.ts'
import { Link } from '../endings/link.ts'

const recursive = true
const CONTINUE = { recursive, onError: 'continue' } as const
const LIMITS = { connectTimeout: 60_000, timeout: 60_000 }
const sh = (cwd: string, script: string) =>
  execFileSync('sh', ['-ec', `umask 22; ${script}`], { cwd, encoding: 'utf8' })
const listFailed = ({ failed }: Transferred) => failed?.map(({ path }) => path)

describeWithHost('the transfer of a folder over existing files', (server) => {
  const { path, remove } = testFolder()
  const [near, far, link] = [`${path}/near`, `${server.homeOf('ada')}/app`, new Link()]
  const resources: { close(): unknown }[] = [link]
  let hosts: Record<'openssh' | 'ssh2' | 'agent', Device>
  /** Makes new folders on both sides. The account owns the remote files. */
  const prepare = (local: string, remote: string) =>
    sh(
      path,
      `rm -rf near ${far}; mkdir near ${far}; cd near; ${local}; cd ${far}; ${remote}; chown -hR $(stat -c %u ..):100 ..`,
    )

  before(async () => {
    const port = await link.open(Number(/^Port (\d+)/.exec(readFileSync(server.sshConfig, 'utf8'))?.[1]))
    const place = { ...server.placeOf('ada'), url: `ssh://ada@127.0.0.1:${port}/linux`, name: 'web1' }
    const [nameserver, heartbeat] = [`ipc://${path}/names`, { timeout: 60_000 }]
    const names = await Nameserver.start({ address: nameserver, heartbeat, grace: 10 })
    const inventory = Inventory.of([place], { defaults: LIMITS })
    const agent = await Agent.start({
      nameserver,
      heartbeat,
      address: `ipc://${path}/agent`,
      devices: inventory,
      lease: 600_000,
    })
    const context = new Context({ ...LIMITS, nameserver, heartbeat })
    hosts = {
      openssh: device(place, LIMITS),
      ssh2: device({ ...place, transport: 'ssh2' }, LIMITS),
      agent: devices(context).get('web1'),
    }
    resources.unshift(hosts.openssh, hosts.ssh2, context, agent, names)
  })
  after(async () => {
    for (const each of resources) await each.close()
    remove()
  })

  for (const way of ['openssh', 'ssh2', 'agent'] as const)
    for (const ending of ['a refused file', 'a cancel', 'a cut link'] as const)
      it(`leaves each file old or new after ${ending} at a random point (${way})`, () => {
        const file = fc.record({
          size: fc.nat(150_000),
          old: fc.constantFrom('none', 'own', 'own', 'foreign'),
        })
        const points = fc.noBias(
          fc.tuple(fc.array(file, { minLength: 40, maxLength: 50 }), fc.integer({ min: 1, max: 39 })),
        )
        const property = fc.asyncProperty(points, async ([some, point]) => {
          // A foreign file is written in place. The first is too large to be read at once
          const files = [{ size: 2_500_000, old: 'foreign' }, ...some].map((each, name) => ({
            ...each,
            name,
            data: randomBytes(each.size),
          }))
          const namesOf = (kind: string) =>
            files.flatMap(({ old, name }) => (old === kind ? [name] : [])).join(' ')
          prepare(':', `printf old | tee ${namesOf('own')} ${namesOf('foreign')} ${point}`)
          sh(
            far,
            `chown 0 ${namesOf('foreign')}; chmod 666 *; chmod ${ending === 'a refused file' ? 444 : 666} ${point}`,
          )
          for (const { name, data } of files) writeFileSync(`${near}/${name}`, data)
          const controller = new AbortController()
          let left = (files.reduce((sum, { size }) => sum + size, 0) * point) / 40
          link.stallWhen(
            (bytes) => {
              left -= bytes
              if (left < 0 && ending === 'a cancel') controller.abort()
              return left < 0 && ending === 'a cut link'
            },
            () => link.cut(),
          )
          const error = await hosts[way]
            .upload(near, far, { recursive, signal: controller.signal })
            .catch((each) => each)
          match(
            String(error),
            {
              'a refused file': /Permission denied.*onError/,
              'a cancel': /^Cancelled/,
              'a cut link': /^(ConnectionLost|TransferFailed)/,
            }[ending],
          )
          for (const { name, old, data } of files) {
            if (old === 'none' && !existsSync(`${far}/${name}`)) continue
            if (old === 'foreign' && ending === 'a cut link' && error.message.includes(`"${far}/${name}"`))
              continue
            const now = readFileSync(`${far}/${name}`)
            ok(now.equals(data) || String(now) === 'old', `${name} has ${now.length} bytes`)
          }
          if (ending !== 'a cut link')
            deepEqual(
              readdirSync(far).filter((each) => each.endsWith('.part')),
              [],
            )
        })
        return fc.assert(property, { numRuns: 3, endOnFailure: true })
      })

  it('keeps mode, owner and group, also in a read-only folder', async () => {
    await using root = device(server.placeOf('root'), LIMITS)
    for (const host of [hosts.ssh2, root]) {
      const write = (text: string) => `mkdir locked; echo ${text} | tee private setuid owner group locked/a`
      const describeFiles = () => sh(far, "find . -printf '%p %m %U %G\n' | sort")
      prepare(write('new'), write('old'))
      sh(
        far,
        'chmod 640 private; chmod 4755 setuid; chown 7 owner; chmod 666 owner; chgrp 7 group; chmod 555 locked',
      )
      const before = describeFiles()
      await host.upload(near, far, { recursive })
      equal(describeFiles(), before)
      sh(far, `diff -r . ${near}`)
    }
  })

  itOnLinux("keeps a file's ACL, and does not add its folder's", async () => {
    const write = (text: string) => `mkdir team; echo ${text} | tee plain 'ä b\nc' team/private`
    prepare(write('new'), `${write('old')}; ln plain hard`)
    const python = (code: string) => execFileSync('python3', ['-c', `import os\n${code}`], { cwd: far })
    // user::rw-, user:7:rw-, group::---, mask::rw-, other::---
    python(String.raw`acl = bytes.fromhex('02000000 01000600ffffffff 0200060007000000 04000000ffffffff 10000600ffffffff 20000000ffffffff')
os.setxattr('ä b\nc', 'system.posix_acl_access', acl)
os.setxattr('team', 'system.posix_acl_default', acl)`)
    deepEqual(await collectWarnings(() => hosts.ssh2.upload(near, 'app', { recursive })), [])
    deepEqual(sh(far, 'ls -l ä*; ls -l team').match(/^-[-rw+]+/gm), ['-rw-rw----+', '-rw-r--r--'])
    equal(sh(far, 'cat ä* team/private plain hard'), 'new\nnew\nnew\nold\n')
  })

  for (const way of ['ssh2', 'agent'] as const)
    it(`writes a file in place if its mode suggests an ACL that ls cannot show (${way})`, async () => {
      await using root = device(server.placeOf('root'), LIMITS)
      const upload = async (options: TransferOptions) => {
        prepare('echo new | tee a b', 'echo old | tee a b; chmod 640 a; ln a a.hard; ln b b.hard')
        await hosts[way].upload(near, far, { recursive, ...options })
        return sh(far, 'cat a a.hard b b.hard')
      }
      await root.exec('ln -s /bin/false /usr/local/bin/ls')
      try {
        equal(await upload({}), 'new\nnew\nnew\nold\n')
        equal(await upload({ inPlace: false }), 'new\nold\nnew\nold\n')
      } finally {
        await root.exec('rm /usr/local/bin/ls')
      }
    })

  itOnLinux('keeps extended attributes', async () => {
    const write = (text: string) => `echo ${text} | tee plain 'ä b'`
    prepare(write('new'), `${write('old')}; ln plain hard`)
    const python = (code: string) => sh(far, `python3 -c "import os; ${code}"`)
    python("os.setxattr('ä b', 'user.origin', b'shop')")
    await hosts.ssh2.upload(near, far, { recursive })
    equal(python("print(os.getxattr('ä b', 'user.origin'))"), "b'shop'\n")
    equal(sh(far, 'cat ä* plain hard'), 'new\nnew\nold\n')
  })

  itOnLinux('shows the new content to a container that has mounted the file', async () => {
    const write = (text: string) => `mkdir other; echo ${text} | tee 'a b' 'other/a b'`
    prepare(write('new'), `${write('old')}; touch mounted; ln other/* hard`)
    await using root = device(server.placeOf('root'), LIMITS)
    await root.exec(
      `mkfifo ready read seen
      unshare -m sh -c 'mount --bind "a b" mounted; : >ready; : <read; cat mounted >seen' >/dev/null 2>&1 &
      : <ready`,
      { cwd: far },
    )
    await hosts.ssh2.upload(near, far, { recursive })
    equal((await root.exec(': >read; cat seen hard', { cwd: far })).stdout, 'new\nold\n')
  })

  itOnLinux('replaces a running program that has an attribute, or the name of a mounted folder', async () => {
    prepare('echo new | tee tagged service', 'cp /bin/sh tagged; cp /bin/sh service')
    sh(far, `python3 -c "import os; os.setxattr('tagged', 'user.origin', b'shop')"`)
    await using root = device(server.placeOf('root'), LIMITS)
    await root.exec(
      `mkdir /run/service; mount --bind /run/service /run/service; mkfifo ready end
      ./tagged -c './service -c ": >ready; : <end"; :' >/dev/null 2>&1 &
      : <ready`,
      { cwd: far },
    )
    await hosts.ssh2
      .upload(near, far, { recursive })
      .finally(() => root.exec(': >end; umount /run/service', { cwd: far }))
    equal(sh(far, 'cat tagged service'), 'new\nnew\n')
  })

  /** Runs `work` while `ls` on the device is this script. */
  async function withLs(script: string, work: (host: Device) => Promise<void>): Promise<void> {
    await using root = device(server.placeOf('root'), LIMITS)
    await root.exec('cat >/usr/local/bin/ls; chmod 755 /usr/local/bin/ls', { stdin: `#!/bin/sh\n${script}` })
    await work(root).finally(() => root.exec('rm /usr/local/bin/ls'))
  }

  /** Returns an `ls` that shows these SELinux types. The kernel may refuse to set real labels. */
  const labelWith = (folder: string, file: string) => `for path; do case $path in
    */app) echo "drwxr-xr-x. 2 0 0 system_u:object_r:${folder}:s0 6 Jan  1 00:00 $path";;
    */labelled) echo "-rw-r--r--. 1 0 0 system_u:object_r:bin_t:s0 4 Jan  1 00:00 $path";;
    /*) echo "-rw-r--r--. 2 0 0 unconfined_u:object_r:${file}:s0 4 Jan  1 00:00 $path";;
  esac; done`

  for (const [folder, file] of [
    ['usr_t', 'usr_t'],
    ['user_home_dir_t', 'user_home_t'],
  ] as const)
    it(`writes in place only if a new file would get another label (${folder})`, () =>
      withLs(labelWith(folder, file), async (host) => {
        const write = (text: string) => `echo ${text} | tee plain labelled`
        prepare(write('new'), `${write('old')}; ln plain plain.hard; ln labelled labelled.hard`)
        await host.upload(near, far, { recursive })
        equal(sh(far, 'cat plain plain.hard labelled labelled.hard'), 'new\nold\nnew\nnew\n')
      }))

  it('renames a file with the mode 640 on a device that has only BusyBox', () =>
    withLs('exec busybox ls "$@"', async (host) => {
      prepare('echo new >a', 'echo old >a; chmod 640 a; ln a hard')
      // The host's /usr is an overlay
      await host.exec('rm -f /usr/bin/setfacl')
      await host.upload(near, far, { recursive })
      equal(sh(far, 'cat a hard'), 'new\nold\n')
    }))

  itWithSharedClock('writes in place if the check for ACLs times out', () =>
    withLs('exec tail -f /dev/null', async (host) => {
      prepare('echo new >a', 'echo old >a; ln a hard')
      await host.upload(near, far, { recursive, timeout: 5000 })
      equal(sh(far, 'cat a hard'), 'new\nnew\n')
    }),
  )

  for (const checksum of [true, false])
    it(`does not log in for each upload despite MaxSessions 1 (checksum: ${checksum})`, async () => {
      prepare('echo new >a; chmod 640 a', ':')
      const [host, before, count] = [device(server.placeOf('single'), LIMITS), server.countLogins(), 4]
      resources.push(host)
      for (let round = 0; round < count; round++) await host.upload(near, '.', { recursive, checksum })
      // A busy sshd can still count a closed channel, so there may be more than one login
      ok(server.countLogins() - before <= count)
      equal(sh(server.homeOf('single'), 'cat a'), 'new\n')
    })

  itOnLinux('replaces a running program and links to files, but follows a link to a folder', async () => {
    prepare(
      'mkdir folder; echo new | tee sleep soft hard folder/a',
      'cp /bin/sleep .; mkdir real; echo old >kept; ln -s kept soft; ln kept hard; ln -s real folder',
    )
    await hosts.ssh2.exec(
      'app/sleep 600 >/dev/null 2>&1 & until [ /proc/$!/exe -ef app/sleep ]; do sleep 0.1; done',
    )
    await hosts.ssh2.upload(near, far, { recursive })
    equal(sh(far, 'cat sleep soft hard real/a kept'), 'new\nnew\nnew\nnew\nold\n')
  })

  it('replaces a file that fits only once, and keeps it if the new one does not fit', async () => {
    const upload = (size: number) => {
      prepare(`head -c ${size} /dev/urandom >big`, ':')
      return hosts.ssh2.upload(near, '/run/small', { recursive })
    }
    await upload(3_000_000)
    await upload(3_100_000)
    const sum = sh(near, 'cksum big')
    await rejects(upload(5_000_000), /storage may be full/)
    equal((await hosts.ssh2.exec('cksum $(ls -A)', { cwd: '/run/small' })).stdout, sum)
  })

  for (const way of ['ssh2', 'agent'] as const) {
    it(`uploads the other entries with onError: 'continue' (${way})`, async () => {
      prepare('mkdir b; echo new | tee a b/file c z; ln -s z d', 'mkdir d; echo old | tee a b c; chmod 444 a')
      const result = await hosts[way].upload(near, far, {
        ...CONTINUE,
        progress: () => rmSync(`${near}/c`, { force: true }),
      })
      deepEqual([listFailed(result), result.files, result.bytes], [['a', 'b', 'c', 'd'], 1, 4])
      equal(sh(far, 'cat a b c z; ls -A | wc -l'), 'old\nold\nold\nnew\n5\n')
    })

    it(`downloads the other entries with onError: 'continue' (${way})`, async () => {
      prepare(
        'mkdir outside; ln -s outside c; echo old >a',
        String.raw`mkdir b c; echo new | tee a c/file z "$(printf 'd\377')"; chmod 0 a b`,
      )
      await rejects(hosts[way].download(far, near, { recursive }), /set onError to 'continue'$/)
      const result = await hosts[way].download(far, near, CONTINUE)
      deepEqual([listFailed(result), result.files, result.bytes], [['a', 'b', 'c', 'd\ufffd'], 1, 4])
      equal(sh(near, 'cat a z; ls -A outside'), 'old\nnew\n')
    })

    it(`refuses a source that is rewritten with the same size (${way})`, async () => {
      prepare('printf one >a', 'printf old >a')
      utimesSync(`${near}/a`, 1, 1)
      await rejects(
        hosts[way].upload(near, far, { recursive, progress: () => writeFileSync(`${near}/a`, 'two') }),
        /has changed.*onError/,
      )
      equal(sh(far, 'ls -A; cat a'), 'a\nold')
    })
  }

  it('lists files that are rewritten or removed before the checksums', async () => {
    prepare(':', 'echo one | tee a b c')
    const result = await hosts.ssh2.download(far, near, {
      ...CONTINUE,
      progress: ({ bytes }) => bytes === 12 && sh(far, 'echo two >a; rm b'),
    })
    deepEqual([listFailed(result), readdirSync(near)], [['a', 'b'], ['c']])
  })

  it('exits with 1 after --on-error continue, and names the entry', async () => {
    prepare(':', 'touch a; mkdir -m 0 lost+found')
    const host = ['-F', server.sshConfig, '-H', 'ada@127.0.0.1', '--connect-timeout', '1m']
    const { code, err } = await czmqDevice(['download', '-r', far, near, '--on-error', 'continue', ...host])
    match(err, /1 entry failed.*\n.*lost\+found/)
    deepEqual([code, readdirSync(near)], [1, ['a']])
  })
})
