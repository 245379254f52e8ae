import { deepEqual, doesNotMatch, equal, match } from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Box, type CommandContext, startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'
import { itNeeding } from '../bed/programs.ts'

describe('czmq-device', () => {
  const { path, remove } = testFolder()
  let box: Box
  let session = ''
  before(async () => {
    const leave = (talk: CommandContext) => {
      talk.prompt = 'r1#'
    }
    box = await startBox({
      prompt: 'r1#',
      commands: {
        configure: (talk, rest) => {
          if (rest.endsWith('commit')) session = ''
          else
            talk.prompt =
              rest === 'terminal' ? 'r1(config)#' : `r1(config-s-${rest.slice('session '.length)})#`
        },
        commit: (talk) => {
          session = /czmq-\w+/.exec(String(talk.prompt))?.[0] ?? ''
          if (session !== '') leave(talk)
        },
        end: leave,
        odd: ({ say }) => say('The moon is full\r\n'),
        show: ({ say }, what) => {
          if (what === 'running-config') return say('enable password Tulip\r\nend\r\n')
          return say(`${session || 'other'} pendingCommitTimer\r\n`)
        },
      },
    })
  })
  after(async () => {
    await box.stop()
    remove()
  })

  const urlOf = (driver: string) => `telnet://127.0.0.1:${box.port}/${driver}`
  const file = (name: string, text: string) => {
    writeFileSync(join(path, name), text)
    return join(path, name)
  }
  const hosts = (...drivers: string[]) =>
    file('hosts.csv', ['name,url', ...drivers.map((each, at) => `r${at},${urlOf(each)}`)].join('\n'))

  it('reports unclear replies as failures, unless they are remarks', async () => {
    const args = ['configure', file('lines', 'odd\nnext\n'), '-i', hosts('ios', 'ios'), '--timeout', '30000']
    const { code, out, err } = await czmqDevice(args)
    deepEqual([code, out], [1, '2 unclear replies from 2 devices\n'])
    match(err, /^r0: The reply to "odd" is unclear: "The moon is full".*\(--remark\)$/m)
    match(
      err,
      /^r1: 1 of 2 lines were refused or unclear\n {2}2 lines sent, 1 unclear reply\n {2}odd: The moon/m,
    )
    equal(JSON.parse((await czmqDevice([...args, '--json', '-f', 'name=r0'])).out).ok, false)
    equal((await czmqDevice([...args, '--strict'])).code, 1)
    equal((await czmqDevice([...args, '--strict', '--remark', 'moon'])).code, 0)
  })

  it('confirm confirms a pending trial commit once, and configure with an empty file does not', async () => {
    const host = ['-H', urlOf('eos')]
    match(
      (await czmqDevice(['configure', file('lines', 'line\n'), '--confirm', '5m', ...host])).out,
      /on trial: .* 5 minutes/,
    )
    const empty = await czmqDevice(['configure', file('lines', ''), ...host])
    deepEqual(empty, { code: 0, out: '0 lines sent\n', err: '' })
    deepEqual(await czmqDevice(['confirm', ...host]), { code: 0, out: 'confirmed\n', err: '' })
    const { code, err } = await czmqDevice(['confirm', ...host])
    deepEqual([code, /Nothing was confirmed/.test(err)], [1, true])
  })

  it('configure --confirm sends no lines on IOS XR, where closing the session would roll back the commit', async () => {
    const { code, err } = await czmqDevice([
      'configure',
      file('lines', 'never\n'),
      '--confirm',
      '5',
      '-H',
      urlOf('iosxr'),
    ])
    deepEqual([code, /no line was sent/.test(err), box.typed.includes('never')], [1, true, false])
  })

  it('backup keeps the last file if the account may not read secrets, except with --secrets partial', async () => {
    let shownSecret = 'Tulip'
    const firewall = await startBox({
      prompt: 'fw1 # ',
      commands: { show: ({ say }) => say(`set password ENC ${shownSecret}\r\nend\r\n`) },
    })
    try {
      const inventory = file('firewalls.csv', `name,url\nfw1,telnet://127.0.0.1:${firewall.port}/fortios\n`)
      const args = ['backup', join(path, 'firewalls'), '-i', inventory]
      const read = () => readFileSync(join(path, 'firewalls/fw1'), 'utf8')
      equal((await czmqDevice(args)).code, 0)

      shownSecret = 'XXXX'
      const { code, err } = await czmqDevice(args)
      equal(code, 1)
      match(err, /leaves secrets out.*--secrets partial/)
      match(read(), /Tulip/)

      const partial = await czmqDevice([...args, '--secrets', 'partial'])
      deepEqual([partial.code, partial.err], [0, ''])
      match(read(), /XXXX/)
    } finally {
      await firewall.stop()
    }
  })

  it('warns if a program exits while its session holds a trial commit', async () => {
    const program = `require('./dist/index.cjs').device('${urlOf('iosxr')}').configure('line', { confirm: 5 })`
    const { stderr } = await promisify(execFile)(process.execPath, ['-e', program], {
      cwd: join(import.meta.dirname, '../..'),
    })
    match(stderr, /CZMQ_DEVICE_ROLLED_BACK.*before the process exits/)
  })

  itNeeding(
    ['git'],
    'backup --git --secrets hide does not commit an earlier backup that contains secrets',
    async () => {
      const folder = join(path, 'configs')
      await czmqDevice(['backup', folder, '-i', hosts('ios', 'ios')])
      equal(
        (await czmqDevice(['backup', folder, '-i', hosts('ios', 'common'), '--git', '--secrets', 'hide']))
          .code,
        1,
      )
      const history = execFileSync('git', ['-C', folder, 'log', '--patch'], { encoding: 'utf8' })
      match(history, /<hidden>/)
      doesNotMatch(history, /Tulip/)
    },
  )

  itNeeding(
    ['git'],
    'completes an interrupted git init without touching the enclosing repository',
    async () => {
      const [outer, folder] = [join(path, 'outer'), join(path, 'outer/configs')]
      mkdirSync(join(folder, '.git'), { recursive: true })
      execFileSync('git', ['-C', outer, 'init', '--quiet'])
      equal((await czmqDevice(['backup', folder, '-i', hosts('ios'), '--git'])).code, 0)
      const filesOf = (cwd: string) => execFileSync('git', ['ls-files'], { cwd, encoding: 'utf8' })
      equal(filesOf(outer), '')
      match(filesOf(folder), /^r0/)
    },
  )

  itNeeding(['git'], 'does not fail if another backup has just committed the same files', async () => {
    const folder = join(path, 'shared')
    const git = execFileSync('sh', ['-c', 'command -v git'], { encoding: 'utf8' }).trim()
    const twice = `#!/bin/sh\ncase "$*" in *' commit '*) ${git} -c user.name=a -c user.email=a@example.org commit -qm other </dev/null;; esac\nexec ${git} "$@"\n`
    writeFileSync(join(path, 'git'), twice, { mode: 0o755 })
    const env = { PATH: `${path}:${process.env.PATH}` }
    const { code, err } = await czmqDevice(['backup', folder, '-i', hosts('ios'), '--git'], { env })
    deepEqual([code, err], [0, ''])
  })

  itNeeding(['script'], 'prints column headings on a terminal', async () =>
    match(
      (await czmqDevice(['run', 'odd', '-i', hosts('ios', 'ios')], { terminal: true })).out,
      /DEVICE {2}RESULT\r\nr0 {6}The moon/,
    ),
  )

  it('refuses to start an agent without a nameserver', async () => {
    const args = ['agent', '-i', hosts('ios'), '--address', `ipc://${path}/agent`]
    const { code, err } = await czmqDevice(args, { env: { CZMQ_REMOTE_NAMESERVER: '' } })
    deepEqual([code, /needs a nameserver.*CZMQ_REMOTE_NAMESERVER/.test(err)], [2, true])
  })
})
