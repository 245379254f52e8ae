import { rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device } from '../../src/index.ts'
import { openMaster } from '../bed/master.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'

describeWith('sshd', HAS_SSHD, "the user's master connection", () => {
  it('is not used if its host does not have the pinned key', async () => {
    const sshd = await startSshd(['KexAlgorithms curve25519-sha256'])
    try {
      await using master = await openMaster(sshd)
      await using host = device({ ...master.place, hostKey: `SHA256:${'A'.repeat(43)}` })
      await rejects(host.open(), { name: 'HostKeyRefused' })
      await rejects(host.exec('id'), { name: 'HostKeyRefused' })
    } finally {
      await sshd.stop()
    }
  })
})
