import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { isPatched } from '../../helpers/patched.ts'
import { Scene } from '../../security/scene.ts'
import { frame, greeting } from './zmtp.ts'

/** The flags of a ZMTP command whose size has 8 bytes. */
const LONG_COMMAND = 6

describe('a CURVE server', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  const connectTcp = (address: string) => connect(Number(new URL(address).port), '127.0.0.1').resume()

  for (const maxMessageSize of [-1, 1000])
    it(`with maxMessageSize ${maxMessageSize}, a large frame before authentication is ${maxMessageSize < 0 && !isPatched ? 'read' : 'refused'}`, async () => {
      const { address } = await scene.serve({ allow: [] }, { maxMessageSize })
      const peer = connectTcp(address).on('error', () => undefined)
      peer.write(Buffer.concat([greeting('CURVE'), frame('', LONG_COMMAND, 2n ** 27n)]))
      // This is more than the system's buffers hold, so the write succeeds only if libzmq reads it
      const error = await new Promise((resolve) => peer.write(Buffer.alloc(2 ** 26), resolve))
      assert.equal(Boolean(error) || peer.destroyed, maxMessageSize > 0 || isPatched)
      peer.destroy()
    })
})
