import { C, cast, zactor, zframe, zgossip, zmonitor, zmsg, zsock, zsocket, zstr } from 'czmq'
import { bytes, input, newFrame, newMessage, output, type Rows, rawInput, rawOutput } from './scene.ts'

/** Sending and receiving. */
export const TRANSFER: Rows = {
  'zstr: send, recv': () => ({
    namespace: () => {
      zstr.send(output, 'hello')
      zstr.recv(input)
    },
    c: () => {
      C.zstr_send(rawOutput, 'hello')
      C.zstr_recv(rawInput)
    },
  }),
  'zstr: sendm, send, recv twice': () => ({
    namespace: () => {
      zstr.sendm(output, 'a')
      zstr.send(output, 'b')
      zstr.recv(input)
      zstr.recv(input)
    },
    c: sendTwoStrings,
  }),
  'zstr: sendx, recvx': () => ({
    namespace: () => {
      zstr.sendx(output, 'a', 'b')
      zstr.recvx(input)
    },
    c: sendTwoStrings,
  }),
  'zstr, zframe, zmsg: recvNowait without a message': () => ({
    namespace: () => {
      zstr.recvNowait(input)
      zframe.recvNowait(input)
      zmsg.recvNowait(input)
    },
    c: () => {
      C.zstr_recv_nowait(rawInput)
      C.zframe_recv_nowait(rawInput)
      C.zmsg_recv_nowait(rawInput)
    },
  }),
  'zframe: new, send, recv, destroy': () => ({
    namespace: () => {
      zframe.send(zframe.new(bytes), output, 0)
      zframe.destroy(zframe.recv(input))
    },
    c: () => {
      C.zframe_send([C.zframe_new(bytes, 32)], rawOutput, 0)
      C.zframe_destroy([C.zframe_recv(rawInput)])
    },
  }),
  'zframe: send with REUSE, recv, destroy': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => {
        zframe.send(frame, output, zframe.REUSE)
        zframe.destroy(zframe.recv(input))
      },
      c: () => {
        C.zframe_send([raw], rawOutput, zframe.REUSE)
        C.zframe_destroy([C.zframe_recv(rawInput)])
      },
    }
  },
  'zmsg: dup, send, recv, destroy': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.send(zmsg.dup(message), output)
        zmsg.destroy(zmsg.recv(input))
      },
      c: () => {
        C.zmsg_send([C.zmsg_dup(raw)], rawOutput)
        C.zmsg_destroy([C.zmsg_recv(rawInput)])
      },
    }
  },
  'zmsg: sendm, and zsock.flush': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.sendm(zmsg.dup(message), output)
        zstr.send(output, 'a')
        zstr.recv(input)
        zsock.flush(input)
      },
      c: () => {
        C.zmsg_sendm([C.zmsg_dup(raw)], rawOutput)
        C.zstr_send(rawOutput, 'a')
        C.zstr_recv(rawInput)
        C.zsock_flush(rawInput)
      },
    }
  },
  'zsocket: sendmem, and zstr.recv': () => ({
    namespace: () => {
      zsocket.sendmem(output, bytes, 0)
      zstr.recv(input)
    },
    c: () => {
      C.zsocket_sendmem(rawOutput, bytes, 32, 0)
      C.zstr_recv(rawInput)
    },
  }),
  'zsock: send, recv, beside strings': () => ({
    namespace: () => {
      zsock.send(output, 'si', 'a', 7)
      zsock.recv(input, 'si')
    },
    c: sendTwoStrings,
  }),
  'zsock: send, recv': () => ({
    namespace: () => {
      zsock.send(output, 'sb8', 'a', bytes, 7)
      zsock.recv(input, 'sb8')
    },
    c: () => {
      C.zsock_send(rawOutput, 'sb8', 'a', bytes, 32, 7n)
      C.zsock_recv(rawInput, 'sb8', [null], [null], [null], [null])
    },
  }),
  'zsock: bsend, brecv': () => {
    const [sender, receiver] = [zsock.newPush('@inproc://packed'), zsock.newPull('>inproc://packed')]
    const [rawSender, rawReceiver] = [sender.pointer, receiver.pointer]
    return {
      namespace: () => {
        zsock.bsend(sender, 's48', 'a', 7, 8)
        zsock.brecv(receiver, 's48')
      },
      c: () => {
        C.zsock_bsend(rawSender, 's48', 'a', 7, 8n)
        C.zsock_brecv(rawReceiver, 's48', [null], [null], [null])
      },
    }
  },
  'zsock: signal, wait': () => ({
    namespace: () => {
      zsock.signal(output, 0)
      zsock.wait(input)
    },
    c: () => {
      C.zsock_signal(rawOutput, 0)
      C.zsock_wait(rawInput)
    },
  }),
  'zactor: recv, after zstr.send': () => {
    const actor = zactor.new(echo)
    const raw = cast<'zactor_t'>(actor.pointer)
    return {
      namespace: () => {
        zstr.send(actor, 'a')
        zmsg.destroy(zactor.recv(actor))
      },
      c: () => {
        C.zstr_send(raw, 'a')
        C.zmsg_destroy([C.zactor_recv(raw)])
      },
    }
  },
  'zmonitor: recvNowait without an event': () => {
    const monitor = zmonitor.new(input)
    zmonitor.listen(monitor, 'CLOSED')
    zmonitor.start(monitor)
    const raw = monitor.pointer
    return {
      namespace: () => zmonitor.recvNowait(monitor),
      c: () => C.zmsg_recv_nowait(raw),
    }
  },
  'zgossip: recvNowait without a value': () => {
    const node = zgossip.new()
    const raw = zsock.resolve(node)
    return {
      namespace: () => zgossip.recvNowait(node),
      c: () => C.zmsg_recv_nowait(raw),
    }
  },
}

function sendTwoStrings(): void {
  C.zstr_sendm(rawOutput, 'a')
  C.zstr_send(rawOutput, '7')
  C.zstr_recv(rawInput)
  C.zstr_recv(rawInput)
}

function echo(pipe: zsock.Zsock): void {
  zsock.signal(pipe, 0)
  while (zstr.recv(pipe) === 'a') zstr.send(pipe, 'a')
}
