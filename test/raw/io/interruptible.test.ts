import assert from 'node:assert/strict'
import { runCode } from '../../helpers/child.ts'
import { skipWithout } from '../../helpers/skip.ts'
import { hasAddon } from '../../helpers/tools.ts'

/**
 * A profiler interrupts every blocking call, and occasionally a non-blocking one. So does a child process
 * that exits.
 */
const program = `
  import { spawn } from 'node:child_process'
  import { Session } from 'node:inspector'
  import { zctx, zframe, zloop, zmq, zmsg, zpoller, zsocket, zstr } from '$src/index.ts'
  process.on('SIGUSR2', () => undefined)
  const session = new Session()
  session.connect()
  for (const [method, options] of [['enable'], ['setSamplingInterval', { interval: 500 }], ['start']])
    session.post('Profiler.' + method, options)
  const context = zctx.new()
  const receiver = zsocket.new(context, zmq.PULL)
  const sender = zsocket.new(context, zmq.PUSH)
  zsocket.setRcvtimeo(receiver, 60)
  zsocket.setSndtimeo(sender, 60)
  const item = zmq.pollitem({ socket: receiver })
  const poller = zpoller.new(receiver)
  const message = zmsg.newSignal(1)
  let turns = 0
  const loop = zloop.new()
  zloop.timer(loop, 20, 3, () => turns++ && 0)
  const calls = {
    'zstr.recv': () => zstr.recv(receiver),
    'zframe.recv': () => zframe.recv(receiver),
    'zmsg.recv': () => zmsg.recv(receiver),
    'zsocket.wait': () => zsocket.wait(receiver),
    'zstr.send': () => zstr.send(sender, 'to nobody'),
    'zmsg.send': () => zmsg.send(message, sender),
    'zsocket.poll': () => zsocket.poll(receiver, 60),
    'zmq.poll': () => zmq.poll([item], 60),
    'zpoller.wait': () => zpoller.wait(poller, 60) ?? zpoller.expired(poller),
    'zloop.start': () => void zloop.start(loop) ?? turns,
  }
  const answers = {}
  const together = [zsocket.new(context, zmq.PULL), zsocket.new(context, zmq.PUSH)]
  for (let count = 0; count < 300; count++) {
    zsocket.bind(together[0], 'inproc://' + count)
    zsocket.connect(together[1], 'inproc://' + count)
    zstr.send(together[1], 'at once')
    if (zstr.recvNowait(together[0]) !== 'at once') throw new Error('not received')
    zsocket.disconnect(together[1], 'inproc://' + count)
    zsocket.unbind(together[0], 'inproc://' + count)
  }
  for (const [name, call] of Object.entries(calls)) {
    spawn('sleep', ['0.03'])
    const start = performance.now()
    let answer
    try { answer = call() } catch (error) { answer = error.code }
    answers[name] = [answer, performance.now() - start >= 59]
  }
  console.log(JSON.stringify(answers))`

const expected = {
  'zstr.recv': [null, true],
  'zframe.recv': [null, true],
  'zmsg.recv': [null, true],
  'zsocket.wait': ['EAGAIN', true],
  'zstr.send': ['EAGAIN', true],
  'zmsg.send': ['EAGAIN', true],
  'zsocket.poll': [false, true],
  'zmq.poll': [0, true],
  'zpoller.wait': [true, true],
  'zloop.start': [3, true],
}

describe('a call that a signal interrupts', () => {
  it('is resumed if the signal has no listener; non-blocking calls always complete', async function () {
    if (!hasAddon) skipWithout(this, 'the addon')
    const { stdout, stderr } = await runCode(program)
    assert.deepEqual(JSON.parse(stdout || '{}'), expected, stderr)
  })
})
