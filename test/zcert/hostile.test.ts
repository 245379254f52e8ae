import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('zcert with hostile arguments', () => {
  it('loads or refuses any file without crashing', async () => {
    const { stdout, stderr, code } = await runCode(`
      import { zcert, liveHandles } from '$src/index.ts'
      import { readFileSync, writeFileSync } from 'node:fs'
      import { temporaryFolder } from '$test/helpers/folder.ts'
      import { Random } from '$test/helpers/random.ts'
      const random = new Random(20_261)
      const folder = temporaryFolder()
      const cert = zcert.new()
      zcert.setMeta(cert, 'name', "Joe's %s%n")
      zcert.setMeta(cert, 'a/b', 'x')
      zcert.save(cert, folder + '/cert')
      const good = readFileSync(folder + '/cert_secret')
      const outcomes = {}
      for (let round = 0; round < 2000; round++) {
        let bad = Buffer.from(good)
        for (let change = random.below(4); change >= 0; change--) {
          const at = random.below(bad.length)
          const kind = random.below(4)
          if (kind === 0) bad[at] = random.below(256)
          if (kind === 1) bad = Buffer.concat([bad.subarray(0, at), bad.subarray(at + 1 + random.below(20))])
          if (kind === 2) bad = Buffer.concat([bad.subarray(0, at), bad.subarray(random.below(bad.length), at), bad.subarray(at)])
          if (kind === 3) bad[at] = Buffer.from('\\n"\\'#=/ %\\0')[random.below(9)]
          if (bad.length === 0) break
        }
        writeFileSync(folder + '/bad', bad)
        let outcome = 'read'
        try { zcert.destroy(zcert.load(folder + '/bad')) } catch (error) { outcome = error.code ?? error.stack }
        outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
      }
      zcert.destroy(cert)
      console.log(Object.keys(outcomes).sort().join(), liveHandles())`)
    assert.equal(stdout.trim(), 'EBADMSG,read 0', stderr)
    assert.equal(code, 0)
  })
})
