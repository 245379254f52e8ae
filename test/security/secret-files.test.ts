import assert from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { join as joinPath } from 'node:path'
import { C, Certificate, Context, curveClient, curveServer, Push, zcert } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { itIf } from '../helpers/skip.ts'

describe('a secret file that others can read:', () => {
  itIf('file modes', process.platform !== 'win32')(
    'zcert.load and C accept an exposed secret file',
    async () => {
      using context = new Context()
      const certificate = Certificate.generate()
      const serverKey = certificate.publicKey
      const file = joinPath(temporaryFolder(), 'key')
      await certificate.save(file)
      chmodSync(`${file}_secret`, 0o644)
      const [socket, exposed] = [new Push({ context }), { code: 'ERR_CZMQ_EXPOSED' }]
      await assert.rejects(Certificate.load(file), exposed)
      assert.throws(() => curveServer(socket, { certificate: file, allow: [] }), exposed)
      assert.throws(() => curveClient(socket, { certificate: file, serverKey }), exposed)
      assert.throws(() => zcert.load(file, { refuseExposed: true }), exposed)
      using loaded = zcert.load(file)
      assert.equal(zcert.secretTxt(loaded), certificate.secretKey)
      const pointer = C.zcert_load(file)
      assert.equal(pointer && C.zcert_secret_txt(pointer), certificate.secretKey)
      C.zcert_destroy([pointer])
    },
  )
})
