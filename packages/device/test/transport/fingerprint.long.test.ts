import { deepEqual, equal, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, type Place, type Target } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { openMaster } from '../bed/master.ts'
import { startPasswordServer } from '../bed/passwords.ts'
import { hasProgram } from '../bed/programs.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

type HostKey = NonNullable<Place['hostKey']>

const WRONG: HostKey = `SHA256:${'A'.repeat(43)}`
const REFUSED = { name: 'HostKeyRefused' }
const hasPrograms = HAS_SSHD && ['zsh', 'fish', 'tcsh', 'busybox', 'which'].every(hasProgram)

const SEPARATE_LOGIN = { message: /does not use an open master connection .* remove hostKey$/ }

async function logIn(...route: Target[]): Promise<void> {
  await using host = device(route)
  equal(await host('echo a'), 'a')
}

describeWith('sshd or a shell', hasPrograms, 'a fingerprint in hostKey', () => {
  const { path, remove } = testFolder()
  const sessions = `${path}/sessions`
  let gate: Sshd
  let sshd: Sshd
  let right: HostKey
  let secondKey: HostKey
  before(async () => {
    const printed = execFileSync('ssh-keygen', ['-t', 'ecdsa', '-N', '', '-f', `${path}/ecdsa`])
    secondKey = `SHA256:${/SHA256:(\S+)/.exec(String(printed))?.[1]}`
    const kex = 'KexAlgorithms curve25519-sha256'
    sshd = await startSshd([kex, `HostKey ${path}/ecdsa`], () => `touch ${sessions}; exec bash --norc`)
    gate = await startSshd(
      [kex],
      () =>
        `echo readonly PS1 >readonly-prompt; mkdir -p .local/share/fish/generated_completions; PATH=${path}:$PATH exec $(cat ${path}/shell)`,
    )
    right = `SHA256:${sshd.fingerprint}`
    writeFileSync(
      `${path}/config`,
      `UserKnownHostsFile ${path}/known\nIdentityFile ${sshd.place.identity}\nStrictHostKeyChecking no\n`,
    )
    writeFileSync(`${path}/known`, `[127.0.0.1]:${sshd.port} ${readFileSync(`${path}/ecdsa.pub`)}`)
  })
  beforeEach(() => rmSync(sessions, { force: true }))
  after(async () => {
    await Promise.all([sshd.stop(), gate.stop()])
    remove()
  })

  /** Returns a jump host whose `ssh` is a script that runs `prelude` first. */
  function createHop({ shell = 'bash --norc', config = `${path}/config`, prelude = '' } = {}): Place {
    const ssh = String(execFileSync('which', ['ssh'])).trim()
    writeFileSync(`${path}/shell`, shell)
    writeFileSync(`${path}/ssh`, `#!/bin/sh\n${prelude}\nexec ${ssh} -F ${config} "$@"\n`, { mode: 0o755 })
    return { ...gate.place, driver: 'linux', onward: 'shell' }
  }
  const pin = (hostKey: HostKey): Place => ({ url: sshd.place.url, hostKey })

  for (const shell of [
    'bash --norc',
    'zsh -f',
    'busybox sh',
    'fish',
    'tcsh -f',
    'bash --rcfile readonly-prompt',
  ])
    it(`is checked from ${shell} on a jump host that knows a key of another type`, async () => {
      await rejects(logIn(createHop({ shell }), pin(WRONG)), REFUSED)
      equal(existsSync(sessions), false)
      await logIn(createHop({ shell }), pin(secondKey))
    })

  for (const profile of ['set -e', "alias cat='cat -n'", "alias env='env | sort'"])
    it(`is checked from a jump host whose profile has ${profile}`, async () => {
      writeFileSync(`${path}/profile`, `${profile}\n`)
      const hop = createHop({ shell: `bash --rcfile ${path}/profile` })
      await rejects(logIn(hop, pin(WRONG)), REFUSED)
      await logIn(hop, pin(secondKey))
    })

  it('is checked before a jump host sends the password', async () => {
    const server = await startPasswordServer()
    const url = `ssh://ada:lovelace@127.0.0.1:${server.port}`
    try {
      await logIn(createHop(), url)
      await rejects(logIn(createHop(), { url, hostKey: WRONG }), REFUSED)
      deepEqual(server.attempts, ['lovelace'])
    } finally {
      await server.stop()
    }
  })

  it("is refused if the jump host's client shows no key, until the host forwards or it is removed", async () => {
    const hop = createHop({ prelude: 'case " $*" in *" -"[VoGO]*) echo unknown option; exit 1; esac' })
    await rejects(logIn(hop, pin(secondKey)), {
      ...REFUSED,
      message: /forward the connection, or remove hostKey/,
    })
    await logIn({ ...hop, onward: 'tunnel' }, { ...sshd.place, hostKey: right })
    await logIn(hop, sshd.place.url)
  })

  it("is checked before the user's master connection is used", async () => {
    await using master = await openMaster(sshd)
    await using wrong = device({ ...master.place, hostKey: WRONG })
    await rejects(wrong('id'), { ...REFUSED, delivered: false })
    await rejects(wrong.download('file', `${path}/copy`), REFUSED)
    await rejects(wrong.exec('id'), REFUSED)
    await rejects(logIn({ ...master.place, hostKey: WRONG, transport: 'ssh2' }), REFUSED)
    equal(existsSync(sessions), false)
    for (const hostKey of [right, secondKey]) await logIn({ ...master.place, hostKey })
    await rejects(wrong('id'), REFUSED)
  })

  it("is checked before a jump host's master connection is used", async () => {
    await using master = await openMaster(sshd)
    const hop = createHop({ config: master.place.sshConfig })
    await rejects(logIn(hop, pin(WRONG)), REFUSED)
    equal(existsSync(sessions), false)
    await logIn(hop, pin(right))
  })

  it('is checked once for a master, which is not used if no other connection is possible', async () => {
    await using master = await openMaster(sshd)
    await logIn({ ...master.place, hostKey: right })
    appendFileSync(master.place.sshConfig, 'ProxyCommand false\n')
    await logIn({ ...master.place, hostKey: right })

    rmSync(sessions)
    const hop = createHop({ config: master.place.sshConfig })
    await rejects(logIn({ ...master.place, hostKey: secondKey }), SEPARATE_LOGIN)
    await rejects(logIn(hop, pin(secondKey)), SEPARATE_LOGIN)
    equal(existsSync(sessions), false)
    await logIn(master.place)
    await logIn(hop, sshd.place.url)
  })

  it("is not needed for 'known', with which ssh logs in beside a master", async () => {
    await using master = await openMaster(sshd)
    const known = { ...master.place, hostKey: 'known' } as const
    await rejects(logIn({ ...known, knownHosts: '/dev/null' }), REFUSED)
    // The configuration has no key, so only the master can log in
    await rejects(logIn(known), SEPARATE_LOGIN)
    await rejects(logIn(createHop({ config: master.place.sshConfig }), pin('known')), SEPARATE_LOGIN)
    equal(existsSync(sessions), false)
    await logIn({ ...known, identity: String(sshd.place.identity) })
  })

  it('is the remedy if a jump host cannot store the key that its ssh has asked about', async () => {
    const config = `${path}/read-only`
    writeFileSync(config, `UserKnownHostsFile /dev/null/known\nIdentityFile ${sshd.place.identity}\n`)
    await rejects(logIn(createHop({ config }), sshd.place.url), { ...REFUSED, message: /cannot be stored/ })
    await logIn(createHop({ config }), pin(right))
  })

  for (const question of [
    'Do you acknowledge the statement above ? (yes/no) : ',
    'Are you sure you want to continue connecting (yes/no)? ',
  ])
    it(`does not decide the server's question "${question}", nor does 'known'`, async () => {
      const server = await startPasswordServer({ question, hostKey: readFileSync(`${path}/ecdsa`, 'utf8') })
      const place = { url: `ssh://ada:lovelace@127.0.0.1:${server.port}`, sshConfig: `${path}/config` }
      try {
        await logIn(place)
        for (const hostKey of ['known', secondKey] as const) {
          for (const transport of ['openssh', 'ssh2'] as const) await logIn({ ...place, hostKey, transport })
          await logIn(createHop(), { ...place, hostKey })
        }
      } finally {
        await server.stop()
      }
    })
})
