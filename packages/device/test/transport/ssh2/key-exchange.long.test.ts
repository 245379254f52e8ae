import { equal, match } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../../test/helpers/folder.ts'
import { device } from '../../../src/index.ts'
import { HAS_SSHD, startSshd } from '../../bed/sshd.ts'

const HAS_GROUPS = HAS_SSHD && existsSync('/etc/ssh/moduli')

describeWith(
  'sshd and its moduli',
  HAS_GROUPS,
  'the ssh2 transport, at a host without elliptic curves',
  () => {
    const folder = freshFolder()

    /** Resolves to a command's output, or to the error. */
    async function logIn(offered: readonly string[], { legacy = false, config = '' }): Promise<string> {
      // The machine's own configuration may restrict the algorithms
      const sshConfig = config === '' ? 'none' : join(folder(), 'config')
      if (config !== '') writeFileSync(sshConfig, `${config}\n`)
      const server = await startSshd([`KexAlgorithms ${offered.map((name) => `diffie-hellman-${name}`)}`])
      const host = device(
        { ...server.place, transport: 'ssh2', legacy, sshConfig },
        { connectTimeout: 120_000 },
      )
      try {
        return await host('echo a').catch(String)
      } finally {
        await host.close()
        await server.stop()
      }
    }

    it('prefers a legacy group to the group exchanges', async () =>
      equal(
        await logIn(['group-exchange-sha256', 'group-exchange-sha1', 'group14-sha1'], { legacy: true }),
        'a',
      ))

    it('prefers a fixed group by default, and in a list of the ssh configuration', async () => {
      const offered = ['group-exchange-sha256', 'group14-sha256']
      for (const config of ['', `KexAlgorithms ${offered.map((name) => `diffie-hellman-${name}`)}`])
        equal(await logIn(offered, { config }), 'a')
    })

    it('names the other transport if only a group exchange is possible', async function () {
      this.timeout(180_000)
      match(await logIn(['group-exchange-sha256'], {}), /^NegotiationFailed: .* transport: 'openssh'/)
    })
  },
)
