import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { zctx, zmq, zsocket } from '../../src/index.ts'
import { bindEarly } from '../../src/raw/agent/early-binding.ts'
import { HeldMessage } from '../../src/raw/agent/held-message.ts'
import { C } from '../../src/raw/index.ts'

describe("the test message of an agent's early binding", () => {
  afterEach(() => mock.restoreAll())

  function bindAndCollectWarnings(): string[] {
    const [context, warnings] = [C.zctx_new(), [] as string[]]
    bindEarly(context, 'inproc://agent', (text) => warnings.push(text))
    C.zctx_destroy([context])
    return warnings
  }

  it('is forwarded without a warning', () => {
    const send = mock.method(HeldMessage.prototype, 'send')
    assert.deepEqual([bindAndCollectWarnings(), send.mock.callCount()], [[], 1])
  })

  it('causes a warning if it is dropped', () => {
    using context = zctx.new()
    using pull = zsocket.new(context, zmq.PULL)
    const { send } = HeldMessage.prototype
    // Redirect the message to a socket that cannot send
    mock.method(HeldMessage.prototype, 'send', function (this: HeldMessage) {
      return send.call(this, pull.pointer, null)
    })
    assert.match(bindAndCollectWarnings().join('\n'), /^[^\n]*test message.*ENOTSUP[^\n]*$/)
  })
})
