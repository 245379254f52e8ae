import { equal } from 'node:assert/strict'
import type { LostOutput } from '../../../src/transport/multiplexer.ts'
import { countLostBytes } from '../../../src/transport/openssh/lost-output.ts'

const START = 'debug1: channel 2: new session [client-session] (inactive timeout: 0)'
const EXIT = 'debug1: channel 0: free: /tmp/exec-0, nchannels 3'
const FREE = 'debug1: channel 2: free: client-session, nchannels 1'

/** Returns a line of ssh's list of channels. `output` is the output's state and its unwritten bytes. */
const status = (output: string, stderr = 0, channel = 2) =>
  `  #${channel} client-session (t4 [session] r0 i3/0 o${output} e[write]/${stderr} fd -1/8/9 sock -1 cc 1)`

const logs: Record<string, readonly [lines: readonly string[], lost: LostOutput]> = {
  'a channel that was closed': [[START, FREE], 0],
  'an output that was closed before the exit': [
    [START, 'debug2: channel 2: output drain -> closed', EXIT, FREE],
    0,
  ],
  'an ended output without unwritten bytes': [[START, EXIT, status('1/0'), FREE], 0],
  'unwritten bytes of stdout and stderr': [[START, EXIT, status('1/700', 20), FREE], 720],
  'a version that does not list stderr': [
    ['debug1: channel 2: new [client-session]', EXIT, '  #2 client-session (t4 r0 i3/0 o1/700 fd -1/8 cc 1)'],
    700,
  ],
  'an output that the host has not ended': [[START, EXIT, status('0/0'), FREE], 'unended'],
  'a lower log level': [[START, EXIT, FREE], null],
  'a master that was killed': [[START], null],
  'an earlier session with the same number': [[START, FREE, START, EXIT, status('1/700')], 700],
  'an earlier session that ends late': [
    [START, 'debug1: channel 4: free: client-session, nchannels 4', EXIT, status('1/700')],
    700,
  ],
  "another session's unwritten bytes": [[START, EXIT, status('1/700', 0, 1), status('1/0')], 0],
  'bytes that were written after a forwarded agent had left': [
    [START, 'debug1: channel 3: free: agent, nchannels 4', status('0/700'), EXIT, status('1/0')],
    0,
  ],
  'an empty log': [[], 0],
  'an unknown format': [['level=1 channel=2 opened', 'level=3 channel=2 queued=700'], 0],
  'an unknown list of channels': [[START, EXIT, '  #2 client-session (out=1/700 err=0)', FREE], null],
  'an unknown message for the exit': [[START, 'debug1: closing', status('1/700')], null],
}

describe('countLostBytes', () => {
  for (const [title, [lines, lost]] of Object.entries(logs))
    it(`returns ${lost} for ${title}`, () => {
      equal(countLostBytes(['debug1: Connecting', ...lines, ''].join('\r\n')), lost)
    })
})
