import { deepEqual, doesNotMatch, equal, match } from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device, secret } from '../../src/index.ts'
import { type CommandOptions, czmqDevice } from '../bed/command.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'

const HAS_GIT = spawnSync('git', ['--version']).status === 0
const page = readFileSync(join(import.meta.dirname, '../../docs/backups.md'), 'utf8')

describeWith('frr and git', HAS_FRR && HAS_GIT, 'czmq-device backup', function () {
  this.timeout(300_000)
  const top = freshFolder()
  let router: Awaited<ReturnType<typeof startRouter>>
  before(async () => {
    router = await startRouter()
  })
  after(() => router.stop())

  const configs = () => join(top(), 'configs')
  const env = () => ({ GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1', HOST_PASSWORD: 'zebra' })
  const git = (folder: string, ...args: string[]) =>
    execFileSync('git', ['-C', folder, '-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
      encoding: 'utf8',
      stdio: 'pipe',
      env: { ...process.env, ...env() },
    })
  const inventory = (...rows: string[]) => {
    const lines = rows.map((row) => `${row},telnet://127.0.0.1:${router.port},zebrapw`)
    writeFileSync(join(top(), 'routers.csv'), ['name,platform,password,url,enable', ...lines].join('\n'))
    return join(top(), 'routers.csv')
  }
  const backup = (file: string, args: string[] = [], options: CommandOptions = {}) =>
    czmqDevice(['backup', configs(), '-i', file, ...args], { ...options, env: { ...env(), ...options.env } })
  const configure = async (line: string) => {
    const one = device({
      url: `telnet://:zebra@127.0.0.1:${router.port}/frr`,
      secrets: { enable: secret('zebrapw') },
    })
    await one.configure(line).finally(() => one.close())
  }

  it('commits changed files with --git, and keeps the previous backup of a failing device', async () => {
    const file = inventory('r1,frr,zebra', '../r2,frr,zebra')
    const first = await backup(file, ['--git'])
    match(
      first.out,
      /^r1 {5}new, \d+ lines\n\.\.\/r2 {2}new, \d+ lines\n2 devices: 2 new\nCommitted as \w+\n$/,
    )
    deepEqual(
      [readdirSync(top()), readdirSync(configs())],
      [
        ['configs', 'routers.csv'],
        ['%2E.%2Fr2', '.git', 'r1'],
      ],
    )
    deepEqual(
      ['', '.git', 'r1'].map((name) => statSync(join(configs(), name)).mode & 0o777),
      [0o700, 0o700, 0o600],
    )
    deepEqual(await backup(file, ['--git']), { code: 0, out: '2 devices: 2 unchanged\n', err: '' })

    await configure('ip route 10.7.0.0/16 Null0')
    const third = await backup(inventory('r1,frr,zebra', '../r2,frr,wrong'), ['--git'])
    match(third.out, /^r1 {2}changed, \d lines? added, 0 removed\n2 devices: 1 changed, 1 failed\nCommitted/)
    match(third.err, /^1 of 2 devices failed:\n\.\.\/r2: /)
    equal(third.code, 1)
    equal(git(configs(), 'log', '--format=%s'), 'Back up r1\nBack up %2E.%2Fr2, r1\n')
    match(git(configs(), 'show'), /^\+ip route 10\.7\.0\.0\/16 Null0$/m)
    match(readFileSync(join(configs(), '%2E.%2Fr2'), 'utf8'), /^hostname /m)
  })

  it('supports --secrets hide and --json, and fails for a driver without a backup command', async () => {
    const { out, code } = await backup(inventory('r1,frr,zebra', 'r2,common,zebra'), [
      '--secrets',
      'hide',
      '--json',
    ])
    const lines = out
      .trim()
      .split('\n')
      .sort()
      .map((line) => JSON.parse(line))
    deepEqual(
      lines.map(({ change, error }) => change ?? error),
      ['new', 'InvalidDriver'],
    )
    doesNotMatch(readFileSync(join(configs(), 'r1'), 'utf8'), /zebra/)
    deepEqual([code, readdirSync(configs())], [1, ['r1']])
  })

  it('commits to a parent git repository only if the backup folder is tracked there, and commits only the backups', async () => {
    const file = inventory('r1,frr,zebra')
    git(top(), 'init')
    await backup(file, ['--git'])
    equal(git(top(), 'ls-files'), '')
    rmSync(configs(), { recursive: true })
    mkdirSync(configs())
    writeFileSync(join(configs(), 'notes'), '')
    git(top(), 'add', '.')
    equal((await backup(file, ['--git'])).code, 0)
    equal(git(top(), 'show', '--format=', '--name-only'), 'configs/r1\n')
    equal(existsSync(join(configs(), '.git')), false)
  })

  it('reports a failed commit, and retries it in the next run', async () => {
    const file = inventory('r1,frr,zebra')
    git(top(), 'init', 'configs')
    writeFileSync(join(configs(), '.git/index.lock'), '')
    const { err, code } = await backup(file, ['--git'])
    match(err, /git failed in .*index\.lock/)
    equal(code, 1)
    rmSync(join(configs(), '.git/index.lock'))
    match((await backup(file, ['--git'])).out, /^1 device: 1 unchanged\nCommitted/)
  })

  it('fails before logging in if git is missing or the folder is a file', async () => {
    const file = inventory('r1,frr,zebra')
    const missing = await backup(file, ['--git'], { env: { PATH: top() } })
    deepEqual(
      [missing.err, missing.code],
      ['czmq-device: --git needs the program git, which was not found\n', 2],
    )
    match((await czmqDevice(['backup', file, '-i', file])).err, /cannot be used as a folder/)
  })

  it('repeats with --every until Ctrl-C, using the command line from the docs', async () => {
    const [, line = ''] = /^npx --no-install czmq-device backup configs (.*--every) 1h$/m.exec(page) ?? []
    const file = inventory('r1,frr,')
    const args = [...line.replace('routers.csv', file).split(' '), '200ms']
    const { out, code } = await backup(file, args, { typed: [['1 unchanged', '']] })
    match(out, /Z 1 device: 1 new\nCommitted as \w+\n\S+Z 1 device: 1 unchanged\n/)
    equal(code, 130)
  })
})
