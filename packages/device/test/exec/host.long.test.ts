import { deepEqual, doesNotMatch, equal, match, ok, rejects } from 'node:assert/strict'
import { execFile, execFileSync, spawn } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { PassThrough, Writable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { SEED } from '../../../../test/helpers/random.ts'
import { quoteForShell as quote } from '../../src/common/text.ts'
import { type Device, device, type ExecOptions, type Place, secret } from '../../src/index.ts'
import { describeWithHost, PASSWORD } from '../bed/linux-host.ts'
import { listCodeInParagraph } from '../bed/manual.ts'
import { captureWarnings } from '../bed/warnings.ts'
import { untilExists } from '../endings/matrix.ts'
import { type Job, jobs } from './jobs.ts'

const WAYS = ['openssh', 'ssh2', 'jump'] as const
type Way = (typeof WAYS)[number]
const RESET = String.raw`find . -mindepth 1 -delete; mkdir app; echo port=80 >app/app.conf; printf 'a=1\r\nb=2\r\n' >app/dos.ini; echo é日🙂 >'app/grüße 1.txt'`
/** Prints once its folder has the file `go`. */
const LATE_JOB = `#!/bin/sh
until [ -e go ]; do sleep 0.05; done
echo late output; echo late error >&2; touch done\n`

describeWithHost('exec() on a host', (server) => {
  const devices = new Map<string, Device>()
  const connect = (way: Way, user = 'ada', more: Partial<Place> = {}): Device => {
    const key = JSON.stringify([way, user, Object.entries(more)])
    const route = way === 'jump' ? { jump: [server.placeOf('postgres')] } : { transport: way }
    const host =
      devices.get(key) ??
      device({ ...server.placeOf(user), ...route, ...more }, { connectTimeout: 60_000, timeout: 60_000 })
    devices.set(key, host)
    return host
  }
  after(() => Promise.all([...devices.values()].map((each) => each.close())))

  let turn = SEED
  /** Adds a test for one of `WAYS`, chosen in rotation, or for all of them if DEVICE_MATRIX is `all`. */
  const itInTurn = (title: string, test: (way: Way) => Promise<unknown>) => {
    turn++
    for (const way of WAYS.filter(
      (_, at) => process.env.DEVICE_MATRIX === 'all' || at === turn % WAYS.length,
    ))
      it(`${title} (${way})`, () => test(way))
  }

  const runWithSsh = (command: string, { user = 'ada', cwd, env = {}, sudo, stdin }: Job) => {
    const [script, askpass] = [`${server.sshConfig}.sh`, `${server.sshConfig}.askpass`]
    const exports = Object.entries(env).map(([name, value]) => `export ${name}=${quote(value)}`)
    writeFileSync(script, [`cd ${quote(cwd ?? '.')}`, ...exports, command].join('\n'))
    writeFileSync(askpass, `#!/bin/sh\necho ${PASSWORD}\n`, { mode: 0o755 })
    const prefix = sudo ? `env SUDO_ASKPASS=${askpass} sudo -A -u ${sudo === true ? 'root' : sudo}` : ''
    const shared = [
      '-oControlMaster=auto',
      '-oControlPersist=60',
      '-oSetEnv=LC_CTYPE=C.UTF-8',
      '-S',
      `${server.sshConfig}.%r`,
    ]
    const line = sudo || cwd || exports.length > 0 ? `${prefix} sh ${script}` : command
    return new Promise((resolve) => {
      const ssh = execFile(
        'ssh',
        ['-F', server.sshConfig, ...shared, `${user}@127.0.0.1`, line],
        { maxBuffer: 1e8 },
        (error, stdout, stderr) => resolve({ stdout, stderr, status: error?.code ?? 0 }),
      )
      ssh.stdin?.on('error', () => {}).end(stdin)
    })
  }

  const inFreshHome = async (
    { user = 'ada', commands, before = ':', after }: Job,
    run: (command: string) => Promise<unknown>,
  ) => {
    const sh = (script: string) =>
      execFileSync('sh', ['-c', script], { cwd: server.homeOf(user), encoding: 'utf8' })
    sh(`${RESET}; ${before}; chown -R --reference=. .`)
    const results = []
    for (const command of commands) results.push(await run(command))
    return { results, left: after && sh(after) }
  }

  for (const job of jobs)
    itInTurn(`has the result of ssh for ${job.name}`, async (way) => {
      const { user, cwd, env, sudo, stdin } = job
      const own = await inFreshHome(job, async (command) => {
        const { stdout, stderr, status } = await connect(way, user).exec(command, {
          cwd,
          env,
          sudo,
          stdin,
          onError: 'continue',
        })
        return { stdout, stderr: stderr.replace(/^\/usr\/bin\/bash:/, 'bash:'), status }
      })
      deepEqual(own, await inFreshHome(job, (command) => runWithSsh(command, job)))
    })

  itInTurn('drops what a startup file prints', async (way) => {
    writeFileSync(`${server.homeOf('limited')}/.bashrc`, 'echo Welcome; printf warning >&2; export A=1')
    const { stdout, stderr } = await connect(way, 'limited').exec('echo $A; cat', { stdin: 'a' })
    deepEqual([stdout, stderr], ['1\na', ''])
  })

  itInTurn('puts no secret in an argument list, or in the input', async (way) => {
    const { stdout } = await connect(way).exec('ps -eww -o args; cat; echo "$TOKEN" | wc -c', {
      sudo: true,
      env: { TOKEN: secret('token-4711') },
    })
    match(stdout, /sudo.*\n11\n$/s)
    doesNotMatch(stdout, new RegExp(`token-4711|${PASSWORD}`))
  })

  it("forwards ssh's agent and variables only if its configuration says so", async () => {
    const [socket, config] = [`${server.sshConfig}.agent`, `${server.sshConfig}.more`]
    writeFileSync(config, `${readFileSync(server.sshConfig)}ForwardAgent yes\nSendEnv MINE\n`)
    const agent = spawn('ssh-agent', ['-D', '-a', socket])
    const { env } = process
    process.env = { ...env, SSH_AUTH_SOCK: socket, MINE: 'a' }
    try {
      await untilExists(socket)
      const ask = async (sshConfig: string) =>
        (await connect('openssh', 'ada', { sshConfig }).exec('echo $MINE:$SSH_AUTH_SOCK')).text
      equal(await ask(server.sshConfig), ':')
      match(await ask(config), /^a:\//)
    } finally {
      process.env = env
      agent.kill()
    }
  })

  it('restarts its timeout at output and at input', async () => {
    async function* tick() {
      for (let count = 0; count < 12; count++) yield await delay(500, '.')
    }
    const [printed, counted] = await Promise.all([
      connect('ssh2').exec('for each in $(seq 12); do sleep 0.5; printf . >&2; done', { timeout: 5000 }),
      connect('openssh').exec('wc -c', { timeout: 5000, stdin: tick() }),
    ])
    deepEqual([printed.stderr.length, counted.text], [12, '12'])
  })

  const refusals: Record<
    string,
    [user: string, place: object, options: ExecOptions, name: string, message: RegExp]
  > = {
    'a wrong password': [
      'ada',
      { secrets: { enable: secret('wrong') } },
      {},
      'AuthenticationFailed',
      /asks again/,
    ],
    'no password': ['ada', { password: undefined }, {}, 'SecretMissing', /Set password/],
    requiretty: ['requiretty', {}, {}, 'AuthenticationFailed', /Use run\(\)/],
    'a rule for certain programs': ['limited', {}, {}, 'AuthenticationFailed', /sudo -n program/],
    'a name with shell syntax': [
      'ada',
      {},
      { sudo: "-s '; touch ran #" },
      'AuthenticationFailed',
      /unknown user/,
    ],
    'a missing folder': ['ada', {}, { cwd: '$(touch ran)' }, 'DeviceError', /has not run.*touch ran/],
    'a forced command': ['forced', {}, {}, 'UnsupportedProtocol', /set shell to false/],
  }
  for (const [title, [user, place, options, name, message]] of Object.entries(refusals))
    itInTurn(`runs nothing under sudo with ${title}`, async (way) => {
      const call = connect(way, user, place).exec('true; touch ran', {
        sudo: true,
        stdin: `${PASSWORD}\n`,
        ...options,
      })
      await rejects(call, { name, message, delivered: false })
      equal(existsSync(`${server.homeOf(user)}/ran`), false)
    })

  itInTurn('advises the option if a sudo inside the command asks', (way) =>
    rejects(connect(way).exec('sudo id'), { name: 'CommandFailed', message: /Use the option sudo/ }),
  )

  const stopped: Record<string, [command: string, user?: string, sudo?: true | string]> = {
    'a pipeline': ['NAP | cat'],
    'children and orphans': ['(NAP &); NAP & NAP; wait'],
    'a program that ignores SIGTERM': ["trap '' TERM HUP; NAP"],
    'another process group': ['timeout 600 NAP'],
    'another session': ['setsid -w NAP'],
    "root's processes under sudo": ['NAP', 'ada', true],
    "another user's processes under sudo": ['NAP', 'ada', 'postgres'],
    'the processes of a login as root': ['NAP', 'root'],
    'the processes of fish': ['NAP', 'fish'],
    'processes despite MaxSessions 1': ['NAP', 'single', true],
  }
  const abortAtOutput = (host: Device, command: string, options: ExecOptions = {}) => {
    const controller = new AbortController()
    return host.exec(command, {
      ...options,
      signal: controller.signal,
      stdout: new PassThrough().on('data', () => controller.abort()),
    })
  }
  for (const [title, [command, user, sudo]] of Object.entries(stopped))
    itInTurn(`ends ${title} before it rejects`, async (way) => {
      const call = abortAtOutput(
        connect(way, user),
        `${command.replaceAll('NAP', "sh -c 'echo; exec sleep 7000'")}; true`,
        { sudo },
      )
      await rejects(call, { name: 'Cancelled', message: /have been ended$/, delivered: 'unknown' })
      equal((await connect(way, user).exec("pgrep -xf 'sleep 7000'", { onError: 'continue' })).status, 1)
    })

  itInTurn('reports processes that it may not end', (way) =>
    rejects(abortAtOutput(connect(way, 'nopasswd'), `sudo sh -c 'trap "" TERM; echo; sleep 7001'`), {
      name: 'Cancelled',
      message: /may still be running: these processes are left: \d/,
    }),
  )

  for (const [start, warningCount] of [
    ['nohup', 0],
    ['setsid -f', 0],
    ['cd . && nohup', 1],
  ] as const)
    itInTurn(`leaves a daemon running after ${start}`, async (way) => {
      const [host, file] = [connect(way), `${server.homeOf('ada')}/pid`]
      rmSync(file, { force: true })
      const warnings = await captureWarnings(() =>
        host.exec(`${start} sh -c 'echo $$ >new; mv new pid; exec sleep 7002' >log 2>&1 </dev/null &`),
      )
      await Promise.all([untilExists(file), host.close()])
      await host.exec(`kill ${readFileSync(file)}`)
      equal(warnings.length, warningCount)
    })

  for (const [command, user, sudo] of [
    ['nohup ./job &', 'ada', false],
    ['nohup ./job >log &', 'ada', true],
    ['setsid -f ./job', 'single', false],
    ['(./job | cat >log) &', 'zsh', false],
  ] as const)
    itInTurn(`lets the job of "${command}" print after the device is closed, as ${user}`, async (way) => {
      const host = connect(way, user)
      const cwd = (await host.exec('mktemp -d "$HOME/job-XXXXXX"')).text
      // The job prints more than a pipe holds
      const job = LATE_JOB.replace('echo late output', 'set -e; seq 50000; seq 50000 >&2')
      writeFileSync(`${cwd}/job`, job, { mode: 0o755 })
      const warnings = await captureWarnings(() => host.exec(command, { cwd, sudo }))
      await host.close()
      writeFileSync(`${cwd}/go`, '')
      doesNotMatch(warnings.join(), /may end it/)
      await untilExists(`${cwd}/done`)
    })

  itInTurn('warns if it cannot read the output that a job has kept', async (way) => {
    const warnings = await captureWarnings(() => connect(way).exec('sleep 5 &', { sudo: 'postgres' }))
    match(warnings.join(), /may end it/)
  })

  for (const [shell, user] of Object.entries({ bash: 'ada', zsh: 'zsh', fish: 'fish', tcsh: 'tcsh' }))
    it(`keeps a job's later output with the remedy of CZMQ_DEVICE_OPEN_OUTPUT in ${shell}`, async () => {
      const cwd = `${server.homeOf(user)}/jobs`
      const options = { cwd, env: { PATH: `${cwd}/app:/usr/bin:/bin` } }
      const openHost = () => device(server.placeOf(user), { connectTimeout: 60_000, timeout: 60_000 })
      await using first = openHost()
      await first.exec('mkdir -p jobs/app')
      for (const name of ['program', 'server']) writeFileSync(`${cwd}/app/${name}`, LATE_JOB, { mode: 0o755 })

      const [warning = ''] = await captureWarnings(() => first.exec('sleep 60 &'))
      const [, fromWarning = ''] = /Redirect the whole job, as in (.+)/.exec(warning) ?? []
      const [fromPage = ''] = listCodeInParagraph('exec.md', 'Redirect the whole job')

      for (const command of [fromWarning, fromPage]) {
        for (const name of ['log', 'app/go', 'app/done']) rmSync(`${cwd}/${name}`, { force: true })
        await using host = openHost()
        deepEqual(
          await captureWarnings(async () => equal((await host.exec(command, options)).stderr, '')),
          [],
        )
        await host.close()
        writeFileSync(`${cwd}/app/go`, '')
        await untilExists(`${cwd}/app/done`)
        equal(readFileSync(`${cwd}/log`, 'utf8'), 'late output\nlate error\n')
      }
    })

  for (const way of ['openssh', 'ssh2'] as const) {
    for (const user of ['ada', 'single'])
      it(`runs each of many calls once and in order as ${user} (${way})`, async () => {
        const [host, numbers] = [connect(way, user), Array.from({ length: 12 }, (_, at) => at)]
        await host.exec(': >calls')
        const logins = server.countLogins()
        deepEqual(
          await captureWarnings(() => Promise.all(numbers.map((each) => host.exec(`echo ${each} >>calls`)))),
          [],
        )
        equal((await host.exec('cat calls')).text, numbers.join('\n'))
        if (user === 'ada') equal(server.countLogins(), logins)
      })

    it(`sends the bare command if shell is false (${way})`, async () => {
      equal((await connect(way, 'forced').exec('show version', { shell: false })).text, 'got show version')
      const { stdout, status } = await connect(way).exec('cat; exit 255', {
        shell: false,
        stdin: 'a',
        onError: 'continue',
      })
      deepEqual([stdout, status], ['a', 255])
      await rejects(connect(way).exec('kill -9 $$', { shell: false }), { name: 'CommandFailed' })
      await rejects(abortAtOutput(connect(way), 'echo; sleep 7003', { shell: false }), /may still be running/)
    })

    it(`stops reading the input while the output is not taken (${way})`, async () => {
      const startCopy = (user: string, onFirstOutput?: () => Promise<void>) => {
        const counts = { sentMiB: 0, receivedBytes: 0 }
        async function* produce() {
          for (; counts.sentMiB < 24; counts.sentMiB++) yield Buffer.alloc(1 << 20)
        }
        const stdout = new Writable({
          write: (bytes, _, done) => {
            const pause = counts.receivedBytes === 0 ? onFirstOutput?.() : undefined
            counts.receivedBytes += bytes.length
            if (pause) pause.then(() => done(), done)
            else done()
          },
        })
        const copy = 'import os\nwhile data := os.read(0, 65536): os.write(1, data); os.write(2, b".")'
        return { counts, done: connect(way, user).exec(copy, { shell: 'python3', stdin: produce(), stdout }) }
      }
      let sentInPause = Number.NaN
      // Pause the output of one copy until a second copy, on another login, has finished. Without
      // back-pressure, the paused copy would send about all of its input in that time
      const paused = startCopy('ada', async () => {
        await startCopy('single').done
        sentInPause = paused.counts.sentMiB
      })
      await paused.done
      equal(paused.counts.receivedBytes, 24 << 20)
      ok(sentInPause < 16, `${sentInPause} MiB`)
    })

    it(`copies and verifies folders on its login (${way})`, async () => {
      const host = connect(way)
      await host.exec('rm -rf copy')
      const logins = server.countLogins()
      match(
        String((await host.upload(import.meta.dirname, 'copy', { recursive: true })).checksum),
        /^sha256:/,
      )
      equal(server.countLogins(), logins)
    })
  }
})
