import { writeSync } from 'node:fs'
import { absentPeer } from '../../../helpers/absent.ts'
import {
  announceReady,
  type Library,
  runExitScenario,
  type Situations,
} from '../../../helpers/children/exit-scenario.ts'

/** Creates a proxy with messages waiting on both sides. */
function stuckProxy({ zmq, zproxy, zsock, zstr }: Library): unknown {
  const proxy = zproxy.new()
  const port = zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:0')
  zproxy.backend(proxy, zmq.PUSH, 'tcp://127.0.0.1:0')
  zproxy.capture(proxy, 'inproc://nobody')
  const faucet = zsock.newPush(`tcp://127.0.0.1:${port}`)
  for (let count = 0; count < 100; count++) zstr.send(faucet, 'to nobody')
  return [proxy, faucet]
}

/** Blocking situations call their function once first: binding it in a terminating worker aborts the process. */
const situations: Situations = {
  'a proxy': stuckProxy,
  'a gossip node': ({ zgossip }) => {
    const node = zgossip.new()
    zgossip.connect(node, `tcp://127.0.0.1:${zgossip.bind(node, 'tcp://127.0.0.1:0')}`)
    for (let count = 0; count < 2000; count++) zgossip.publish(node, String(count), 'value')
    return node
  },
  'a monitor': ({ zctx, zmonitor, zmq, zsock, zsocket }) => {
    const context = zctx.new()
    const sockets = [zsock.new(zmq.PULL), zsocket.new(context, zmq.PULL)] as const
    zsock.connect(sockets[0], absentPeer())
    return sockets.map((each) => {
      const monitor = zmonitor.new(each)
      zmonitor.listen(monitor, 'ALL')
      zmonitor.start(monitor)
      return [context, monitor]
    })
  },
  'blocked in zgossip.recv': ({ zgossip }) => {
    const node = zgossip.new()
    zgossip.recvNowait(node)
    announceReady()
    zgossip.recv(node)
    writeSync(1, 'returned\n')
    return node
  },
  'blocked in zmonitor.recv': ({ zmonitor, zmq, zsock }) => {
    const socket = zsock.new(zmq.PULL)
    const monitor = zmonitor.new(socket)
    zmonitor.listen(monitor, 'ALL')
    zmonitor.start(monitor)
    zmonitor.recvNowait(monitor)
    announceReady()
    zmonitor.recv(monitor)
    writeSync(1, 'returned\n')
    return [monitor, socket]
  },
}

await runExitScenario(import.meta.url, situations)
