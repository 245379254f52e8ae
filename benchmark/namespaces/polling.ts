import { C, cast, zloop, zmq, zpoller, zsock, zsocket, zstr } from 'czmq'
import { input, must, output, type Rows, rawInput, rawOutput } from './scene.ts'

/** Pollers and loops. */
export const POLLING: Rows = {
  'zsocket: poll': () => ({
    namespace: () => zsocket.poll(input, 0),
    c: () => C.zsocket_poll(rawInput, 0),
  }),
  'zsock: hasIn': () => {
    const socket = zsock.newPull()
    const raw = socket.pointer
    return {
      namespace: () => zsock.hasIn(socket),
      c: () => C.zsock_has_in(raw),
    }
  },
  'zmq: poll, beside zsocket_poll': () => {
    const items = [zmq.pollitem({ socket: input })]
    return {
      namespace: () => zmq.poll(items, 0),
      c: () => C.zsocket_poll(rawInput, 0),
    }
  },
  'zmq: pollitem twice, poll': () => {
    const item = () => ({ socket: rawInput, fd: 0, events: zmq.POLLIN, revents: 0 })
    return {
      namespace: () => zmq.poll([zmq.pollitem({ socket: input }), zmq.pollitem({ socket: input })], 0),
      c: () => C.zmq_poll([item(), item()], 2, 0),
    }
  },
  'zpoller: wait, expired, terminated': () => {
    const poller = zpoller.new(input)
    const raw = cast<'zpoller_t'>(poller.pointer)
    return {
      namespace: () => {
        zpoller.wait(poller, 0)
        zpoller.expired(poller)
        zpoller.terminated(poller)
      },
      c: () => {
        C.zpoller_wait(raw, 0)
        C.zpoller_expired(raw)
        C.zpoller_terminated(raw)
      },
    }
  },
  'zpoller: add, remove': () => {
    const poller = zpoller.new(input)
    const raw = cast<'zpoller_t'>(poller.pointer)
    return {
      namespace: () => {
        zpoller.add(poller, output)
        zpoller.remove(poller, output)
      },
      c: () => {
        C.zpoller_add(raw, rawOutput)
        C.zpoller_remove(raw, rawOutput)
      },
    }
  },
  'zpoller: new, wait, destroy': () => ({
    namespace: () => {
      using poller = zpoller.new(input)
      zpoller.wait(poller, 0)
    },
    c: () => {
      const poller = C.zpoller_new(rawInput, null)
      C.zpoller_wait(poller, 0)
      C.zpoller_destroy([poller])
    },
  }),
  'zloop: start, with 100 messages for a reader': () => {
    const loop = zloop.new()
    const raw = C.zloop_new()
    let left = 0
    zloop.reader(loop, input, () => (zstr.recv(input) && --left ? 0 : -1))
    C.zloop_reader(raw, cast<'zsock_t'>(rawInput), () => (C.zstr_recv(rawInput) && --left ? 0 : -1), null)
    return {
      namespace: () => {
        left = queueMessages(100)
        zloop.start(loop)
      },
      c: () => {
        left = queueMessages(100)
        C.zloop_start(raw)
      },
    }
  },
  'zloop: reader, readerEnd': () => {
    const loop = zloop.new()
    const raw = C.zloop_new()
    const reader = cast<'zsock_t'>(rawInput)
    return {
      namespace: () => {
        zloop.reader(loop, input, stop)
        zloop.readerEnd(loop, input)
      },
      c: () => {
        C.zloop_reader(raw, reader, stop, null)
        C.zloop_reader_end(raw, reader)
      },
    }
  },
  'zloop: poller, pollerEnd': () => {
    const loop = zloop.new()
    const raw = C.zloop_new()
    const item = zmq.pollitem({ socket: input })
    const rawItem = { ...item, socket: rawInput }
    return {
      namespace: () => {
        zloop.poller(loop, item, stop)
        zloop.pollerEnd(loop, item)
      },
      c: () => {
        C.zloop_poller(raw, rawItem, stop, null)
        C.zloop_poller_end(raw, rawItem)
      },
    }
  },
  'zloop: timer, start, timerEnd': () => {
    const loop = zloop.new()
    const raw = C.zloop_new()
    return {
      namespace: () => {
        const timer = zloop.timer(loop, 0, 0, stop)
        zloop.start(loop)
        zloop.timerEnd(loop, timer)
      },
      c: () => {
        const timer = C.zloop_timer(raw, 0, 0, stop, null)
        C.zloop_start(raw)
        C.zloop_timer_end(raw, timer)
      },
    }
  },
  'zloop: ticketReset': () => {
    const loop = zloop.new()
    const raw = C.zloop_new()
    zloop.setTicketDelay(loop, 60_000)
    C.zloop_set_ticket_delay(raw, 60_000)
    const ticket = zloop.ticket(loop, stop)
    const rawTicket = must(C.zloop_ticket(raw, stop, null))
    return {
      namespace: () => zloop.ticketReset(loop, ticket),
      c: () => C.zloop_ticket_reset(raw, rawTicket),
    }
  },
}

function stop(): number {
  return -1
}

function queueMessages(count: number): number {
  for (let sent = 0; sent < count; sent++) C.zstr_send(rawOutput, 'x')
  return count
}
