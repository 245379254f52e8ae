import assert from 'node:assert/strict'
import { AgentPort } from '../../src/security/authenticator/agent-port.ts'
import type { DecisionReport } from '../../src/zap/link.ts'
import { Link } from '../../src/zap-agent/link.ts'

const decision: DecisionReport = {
  address: '127.0.0.1',
  domain: '',
  mechanism: 'NULL',
  publicKey: null,
  routingId: new Uint8Array(),
  status: 200,
  text: 'OK',
  userId: '',
  metadata: new Map(),
  question: null,
}

describe('authentication decisions of the ZAP agent', () => {
  it('are reported only after read() has been called', async () => {
    const port = new AgentPort()
    const link = new Link(port.link, () => {})
    const untold = () => assert.fail('nobody wants to hear of it')
    link.reportDecision(untold)
    const reader = port.read()
    link.reportDecision(() => decision)
    const { value } = await reader.next()
    assert.equal(value?.address, '127.0.0.1')
    await reader.return()
    link.reportDecision(untold)
    port.close()
    link.close()
  })
})
