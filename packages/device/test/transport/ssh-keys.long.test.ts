import { doesNotMatch, equal, fail, match, ok } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, type Place, secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { assertHidden, KEYS } from '../bed/keys.ts'
import { useRoutesTo } from '../bed/routes.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

const ADVICE = /identity must be the path of a file/
const failureOf = (call: Promise<unknown>) =>
  call.then(
    () => fail('logged in'),
    (error: Error) => error,
  )

describeWith('sshd', HAS_SSHD, 'the key of a login', () => {
  const { path, remove } = testFolder()
  const long = `${path}/${'Customer2/DeploymentKeys/'.repeat(8)}id`
  const put = (name: string, text: string, mode = 0o600) => {
    writeFileSync(`${path}/${name}`, text, { mode })
    return `${path}/${name}`
  }
  const configWith = (line: string) =>
    put('config', `IdentityAgent none\nKexAlgorithms curve25519-sha256\n${line}\n`)
  const keygen = (...args: string[]) => execFileSync('ssh-keygen', ['-q', '-a', '1', ...args])
  let server: Sshd
  let good: string
  before(async () => {
    server = await startSshd(['KbdInteractiveAuthentication no', 'PasswordAuthentication no'])
    good = readFileSync(`${server.place.identity}`, 'utf8')
    mkdirSync(dirname(long), { recursive: true })
    for (const each of [long, `${long}.locked`]) copyFileSync(`${server.place.identity}`, each)
    keygen('-p', '-N', 'sesame', '-f', `${long}.locked`)
    keygen('-t', 'ed25519', '-N', '', '-f', `${path}/other`)
    // Without a public key, ssh needs the passphrase before it can offer the key
    keygen('-t', 'ecdsa', '-m', 'PEM', '-N', 'sesame', '-f', `${path}/other.pem`)
    rmSync(`${path}/other.pem.pub`)
  })
  const routes = useRoutesTo(() => ({
    ...server,
    place: { ...server.place, identity: encodeURIComponent(good) },
  }))
  after(async () => {
    await server.stop()
    remove()
  })

  async function logIn(place: Partial<Place>, line = ''): Promise<string> {
    const { identity, ...own } = server.place
    await using host = device({ ...own, sshConfig: configWith(line), ...place }, { connectTimeout: 60_000 })
    return await host('echo in')
  }

  for (const transport of ['openssh', 'ssh2'] as const)
    describe(`with ${transport}`, () => {
      const failWith = (place: Partial<Place>, line = '') => failureOf(logIn({ transport, ...place }, line))

      it('is not shown if identity has its content', async () => {
        const forms = Object.entries(KEYS).filter(([name]) => /^PKCS8|^\w+( in base64)?$/.test(name))
        for (const [, identity] of forms) {
          const error = await failWith({ identity })
          assertHidden(identity, error)
          match(error.message, ADVICE)
        }
        for (const identity of [Buffer.from(good), [good], good.split('\n')]) {
          const error = await failWith({ identity: identity as never })
          assertHidden(good, error)
          match(error.message, ADVICE)
        }
      })

      it("is not shown if ssh's configuration or another path has its content", async () => {
        for (const key of [good, good.replaceAll('\n', '\\n'), `${KEYS['RSA in base64']}`]) {
          for (const value of [key, `"${key}"`])
            assertHidden(key, await failWith({}, `IdentityFile ${value}`))
          assertHidden(key, await failWith({ sshConfig: key }))
          assertHidden(
            key,
            await failWith({ identity: `${long}.locked`, secrets: { passphrase: secret.file(key) } }),
          )
        }
      })

      it('may have a long path', async () => {
        equal(await logIn({ transport, identity: long }), 'in')
      })

      it('may be content on one line if another credential works', async () => {
        equal(await logIn({ transport, identity: btoa(good) }, `IdentityFile ${long}`), 'in')
      })

      it('is named if it cannot be used', async () => {
        for (const place of [
          { identity: `${long}.missing` },
          { identity: put('cut', good.slice(0, 200)) },
          { identity: `${server.place.identity}.pub` },
          { identity: `${long}.locked` },
          { identity: `${long}.locked`, secrets: { passphrase: secret('wrong') } },
          { identity: `${path}/other.pem` },
          { identity: transport === 'ssh2' ? put('pkcs8', `${KEYS.PKCS8}`) : put('open', good, 0o644) },
        ]) {
          const { name, message, stack } = await failWith(place)
          equal(name, 'AuthenticationFailed')
          for (const text of [message, stack])
            ok(text?.includes(`A key could not be used: ${place.identity}: `), text)
        }
      })

      it('is not blamed if the server has refused it', async () => {
        for (const name of ['other', 'other.pem']) {
          const error = await failWith({
            identity: `${path}/${name}`,
            secrets: { passphrase: secret('sesame') },
          })
          equal(error.name, 'AuthenticationFailed')
          doesNotMatch(error.message, /could not be used/)
        }
      })
    })

  it('is not shown for a jump host', async () => {
    for (const identity of [good, btoa(good)]) {
      const error = await failureOf(logIn({ jump: { ...server.place, identity } }))
      assertHidden(identity, error)
      match(error.message, ADVICE)
    }
  })

  it('is not shown through an agent', async () => {
    const error = await failureOf(routes.open('agent').exec('true'))
    assertHidden(good, error)
    match(error.message, ADVICE)
  })
})
