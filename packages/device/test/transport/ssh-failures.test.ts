import { equal, match } from 'node:assert/strict'
import { errorFromLog } from '../../src/transport/ssh-failures.ts'

/** The log of a failed ssh process, and the expected error. */
const logs: readonly [string, string][] = [
  ['ada@h: Permission denied (publickey,password).', 'AuthenticationFailed'],
  ['Received disconnect from 127.0.0.1 port 22:2: Too many authentication failures', 'AuthenticationFailed'],
  ['ssh: Could not resolve hostname h: Name or service not known', 'HostNotFound'],
  ['ssh: connect to host h port 22: Connection refused', 'ConnectionRefused'],
  ['ssh: connect to host h port 22: No route to host', 'Unreachable'],
  ['ssh: connect to host h port 22: Connection timed out', 'Unreachable'],
  ['Connection timed out during banner exchange', 'Timeout'],
  [
    'Unable to negotiate with 127.0.0.1 port 22: no matching cipher found. Their offer: 3des-cbc',
    'NegotiationFailed',
  ],
  ['Bad server host key: Invalid key length', 'NegotiationFailed'],
  ['Host key verification failed.', 'HostKeyRefused'],
  ['/root/.ssh/config: line 1: Bad configuration option: foo', 'DeviceError'],
  ['kex_exchange_identification: Connection closed by remote host', 'ConnectionLost'],
  [
    'debug1: Authenticated to h\nssh: connect to host x port 1: Connection refused\nTimeout, server h not responding.',
    'ConnectionLost',
  ],
  ['', 'ConnectionLost'],
]

describe('errorFromLog', () => {
  it("reports the cause of a lost connection, not ssh's transfer statistics", () => {
    const log =
      'Authenticated to h\nConnection reset\nTransferred: sent 4, received 5 bytes\nBytes per second: sent 6820.0'
    match(errorFromLog(log, { hop: 'h' }).message, /was lost: Connection reset$/)
  })

  for (const [log, name] of logs)
    it(`returns the matching error class for ${JSON.stringify(log.slice(0, 70))}`, () => {
      equal(errorFromLog(`debug1: Connecting\r\n${log}\r\n`, { hop: 'h' }).name, name)
    })
})
