// Runs the same commands through `device()` and through `ssh host command`, with a real sshd.
// With SHELL_TRANSPORT=ssh2 or openssh, all shells use that transport.
// With BSD_SH=PROGRAM, that shell is tested instead of the usual ones.

import { deepEqual, fail } from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { describeOnLinux } from '../../../../test/helpers/linux.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { device, secret } from '../../src/index.ts'
import { hasProgram } from '../bed/programs.ts'
import {
  AFTER_STARTUP,
  OTHER_DIALECTS,
  POSIX_SHELLS,
  type Shell,
  type ShellCase,
  STARTUP_FILES,
  STATEFUL,
  STATELESS,
} from '../bed/shell-cases.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

const { BSD_SH } = process.env
const COMMANDS: Partial<Record<Shell, string | undefined>> = { ash: 'busybox ash', bsd: BSD_SH }
const STARTUP_FILE: Readonly<Record<Shell, string>> = {
  bash: '.bashrc',
  dash: '.shrc',
  ash: '.shrc',
  bsd: '.shrc',
  zsh: '.zshrc',
  fish: '.config/fish/config.fish',
  tcsh: '.tcshrc',
}
const FILES: Readonly<Record<string, string>> = {
  'data/a.txt': 'one\ntwo\ntwo\n',
  'data/b.txt': 'one\nthree\n',
  'data/utf8.txt': 'é日🙂'.repeat(20_000),
  'data/tabs.txt': `a\t${'message '.repeat(20)}\n`.repeat(300),
  deploy: "#!/bin/sh\nprintf 'Stopping the service: '\nsleep 0.4\necho done\nexit 4\n",
  'slow-profile': "printf 'Loading $ '\nsleep 0.4\necho done\n",
  activate: `PS1="(venv) \${PS1-}"\nexport PS1\n`,
  theme: "PS1='theme$ '\nPROMPT_COMMAND='echo hook'\n",
  'vi-mode': 'set -H -o vi\n',
  // Without this folder, fish reads all manual pages in the background
  '.local/share/fish/generated_completions/none': '',
}

/** A host whose user has this login shell. */
class Host {
  readonly #shell: Shell
  #server!: Sshd
  #home = ''

  constructor(shell: Shell) {
    this.#shell = shell
  }

  async start(): Promise<void> {
    const shell = COMMANDS[this.#shell] ?? this.#shell
    this.#server = await startSshd(['KexAlgorithms curve25519-sha256'], (home) => {
      this.#home = home
      const start = `exec env -i -C ${home} HOME=${home} ENV=${home}/.shrc TERM=dumb LANG=C.UTF-8 PATH=/usr/bin:/bin ${shell}`
      const script = `[ -z "$SSH_ORIGINAL_COMMAND" ] && ${start}\n${start} -c "$SSH_ORIGINAL_COMMAND" 2>&1\n`
      writeFileSync(join(home, 'login'), script)
      return `exec sh ${home}/login`
    })
    for (const [name, text] of Object.entries(FILES)) this.#write(name, text)
    const commit = 'git -c user.name=A -c user.email=a@example.org commit -q --allow-empty -m First'
    execFileSync('sh', ['-c', `git init -q repo && cd repo && ${commit}`], { cwd: this.#home })
  }

  async stop(): Promise<void> {
    await this.#ssh('-O', 'exit', '127.0.0.1')
    await this.#server.stop()
  }

  /** Runs the cases in one session, and then through ssh and in the session's replay. */
  async compare(all: readonly ShellCase[], startup = ''): Promise<void> {
    const cases = all.filter(({ shells }) => shells?.includes(this.#shell) ?? true)
    const transcript = join(this.#home, 'transcript')
    const transport =
      process.env.SHELL_TRANSPORT ?? (['bash', 'ash'].includes(this.#shell) ? 'openssh' : 'ssh2')
    const host = device({
      ...this.#server.place,
      driver: 'linux',
      sshConfig: 'none',
      transport: transport === 'ssh2' ? 'ssh2' : 'openssh',
      secrets: { password: secret('pw-of-ada'), su: secret('pw-of-root') },
    })
    writeFileSync(transcript, '')
    host.record(transcript)
    this.#write(STARTUP_FILE[this.#shell], `${startup}\n`)
    const results = await runCases(host, cases)
    this.#write(STARTUP_FILE[this.#shell], '')
    const expected: Result[] = []
    for (const each of cases)
      expected.push(toResult(each, ...(each.expected ?? (await this.#runBySsh(each)))))
    deepEqual(results, expected)
    deepEqual(await runCases(device({ url: `replay://${transcript}`, driver: 'linux' }), cases), expected)
  }

  async #runBySsh({ steps }: ShellCase): Promise<[text: string, status: number]> {
    const isPosix = !['fish', 'tcsh'].includes(this.#shell)
    const earlier = steps.slice(0, -1).map((each) => (isPosix ? `{ ${each}\n} >/dev/null` : each))
    return this.#ssh('127.0.0.1', [...earlier, steps.at(-1)].join('\n'))
  }

  #ssh(...args: string[]): Promise<[text: string, status: number]> {
    const options = [
      ...[
        `User=${SSHD_USER}`,
        `Port=${this.#server.port}`,
        `IdentityFile=${this.#home}/id`,
        'IdentitiesOnly=yes',
        'LogLevel=QUIET',
      ],
      ...['UserKnownHostsFile=/dev/null', 'StrictHostKeyChecking=no'],
      ...['ControlMaster=auto', `ControlPath=${this.#home}/control`, 'ControlPersist=120'],
    ].flatMap((each) => ['-o', each])
    return new Promise((resolve) =>
      execFile('ssh', ['-F', 'none', '-n', ...options, ...args], { maxBuffer: 1e7 }, (error, text) =>
        resolve([text.replace(/\n$/, ''), Number(error?.code ?? 0)]),
      ),
    )
  }

  #write(name: string, text: string): void {
    mkdirSync(dirname(join(this.#home, name)), { recursive: true })
    writeFileSync(join(this.#home, name), text, { mode: 0o755 })
  }
}

type Result = readonly [command: string, text: string | undefined, status: number | null]

function toResult({ steps, part }: ShellCase, text: string, status: number | null): Result {
  return [titleOf(steps), part === undefined ? text : part.exec(text)?.[0], status]
}

function titleOf(steps: readonly string[]): string {
  return JSON.stringify(steps.join(' | ').slice(0, 70))
}

async function runCases(host: ReturnType<typeof device>, cases: readonly ShellCase[]): Promise<Result[]> {
  const results: Result[] = []
  try {
    for (const each of cases) {
      const { steps, answers = [] } = each
      for (const step of steps.slice(0, -1)) await host.run(step)
      const { text, status } = await host.run(steps.at(-1) ?? '', { answers })
      results.push(toResult(each, text, status))
    }
    return results
  } finally {
    await host.close()
  }
}

/**
 * Defines a suite for some shells. Each test runs in all those shells concurrently, because most of its time
 * is spent waiting.
 */
function describeShells(shells: readonly Shell[], define: (compare: Comparison) => void): void {
  const programs = [...shells.map((each) => COMMANDS[each]?.split(' ')[0] ?? each), 'git', 'less', 'ps']
  const title = `in ${shells.join(', ')}:`
  describeWith(`sshd, ${programs.join(', ')}`, HAS_SSHD && programs.every(hasProgram), title, () => {
    const hosts = new Map(shells.map((each) => [each, new Host(each)]))
    before(async () => {
      for (const host of hosts.values()) await host.start()
    })
    after(() => Promise.all([...hosts.values()].map((host) => host.stop())))

    define(async (cases, [only, startup] = [shells, '']) => {
      const results = await Promise.allSettled(
        only.map(async (shell) => hosts.get(shell)?.compare(cases, startup)),
      )
      const failures = results.flatMap((each, at) =>
        each.status === 'rejected' ? `In ${only[at]}: ${each.reason.stack}` : [],
      )
      if (failures.length > 0) fail(failures.join('\n'))
    })
  })
}

type Comparison = (cases: readonly ShellCase[], startup?: (typeof STARTUP_FILES)[number]) => Promise<void>

describeOnLinux('a session and its replay give what "ssh host command" gives', function () {
  this.timeout(180_000)

  describeShells(BSD_SH ? ['bsd'] : POSIX_SHELLS, (compare) => {
    for (const [topic, cases] of Object.entries(STATELESS)) it(topic, () => compare(cases))
    for (const each of STATEFUL) it(titleOf(each.steps), () => compare([each]))
    for (const each of BSD_SH ? [] : STARTUP_FILES)
      it(`commands after the startup file ${titleOf([each[1]])}`, () => compare(AFTER_STARTUP, each))
  })

  if (BSD_SH) return
  describeShells(['fish', 'tcsh'], (compare) => it('a short list of commands', () => compare(OTHER_DIALECTS)))
})
