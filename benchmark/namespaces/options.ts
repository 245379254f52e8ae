import { C, zmq, zsock, zsocket } from 'czmq'
import { context, input, output, type Rows, rawInput, rawOutput } from './scene.ts'

/** Socket options: one row for each type of value, and those that programs often change. */
export const OPTIONS: Rows = {
  'zsocket: rcvmore, events': () => ({
    namespace: () => {
      zsocket.rcvmore(input)
      zsocket.events(input)
    },
    c: () => {
      C.zsocket_rcvmore(rawInput)
      C.zsocket_events(rawInput)
    },
  }),
  'zsocket: maxmsgsize': () => ({
    namespace: () => zsocket.maxmsgsize(input),
    c: () => C.zsock_maxmsgsize(rawInput),
  }),
  'zsocket: lastEndpoint': () => ({
    namespace: () => zsocket.lastEndpoint(input),
    c: () => C.zsock_last_endpoint(rawInput),
  }),
  'zsocket: typeStr': () => ({
    namespace: () => zsocket.typeStr(input),
    c: () => C.zsocket_type_str(rawInput),
  }),
  'zsocket: setRcvtimeo': () => ({
    namespace: () => zsocket.setRcvtimeo(input, 100),
    c: () => C.zsock_set_rcvtimeo(rawInput, 100),
  }),
  'zsocket: setLinger': () => ({
    namespace: () => zsocket.setLinger(output, 100),
    c: () => C.zsock_set_linger(rawOutput, 100),
  }),
  'zsocket: setRouterMandatory': () => {
    const socket = zsocket.new(context, zmq.ROUTER)
    const raw = socket.pointer
    return {
      namespace: () => zsocket.setRouterMandatory(socket, true),
      c: () => C.zsock_set_router_mandatory(raw, 1),
    }
  },
  'zsocket: setIdentity, identity': () => {
    const socket = zsocket.new(context, zmq.DEALER)
    const raw = socket.pointer
    return {
      namespace: () => {
        zsocket.setIdentity(socket, 'a')
        zsocket.identity(socket)
      },
      c: () => {
        C.zsock_set_identity(raw, 'a')
        C.zsock_identity(raw)
      },
    }
  },
  'zsocket: setSubscribe, setUnsubscribe': () => {
    const socket = zsocket.new(context, zmq.SUB)
    const raw = socket.pointer
    return {
      namespace: () => {
        zsocket.setSubscribe(socket, 'a')
        zsocket.setUnsubscribe(socket, 'a')
      },
      c: () => {
        C.zsock_set_subscribe(raw, 'a')
        C.zsock_set_unsubscribe(raw, 'a')
      },
    }
  },
  'zsock: setSndtimeo, sndtimeo': () => {
    const socket = zsock.newPush()
    const raw = socket.pointer
    return {
      namespace: () => {
        zsock.setSndtimeo(socket, 100)
        zsock.sndtimeo(socket)
      },
      c: () => {
        C.zsock_set_sndtimeo(raw, 100)
        C.zsock_sndtimeo(raw)
      },
    }
  },
  'zmq: getsockopt, beside zsock_rcvmore': () => ({
    namespace: () => zmq.getsockopt(input, zmq.RCVMORE),
    c: () => C.zsock_rcvmore(rawInput),
  }),
  'zmq: setsockopt': () => {
    const value = Buffer.from(Int32Array.of(100).buffer)
    return {
      namespace: () => zmq.setsockopt(input, zmq.RCVTIMEO, value),
      c: () => C.zmq_setsockopt(rawInput, zmq.RCVTIMEO, value, 4),
    }
  },
  'zmq: setsockopt for a subscription': () => {
    const socket = zsocket.new(context, zmq.SUB)
    const raw = socket.pointer
    return {
      namespace: () => {
        zmq.setsockopt(socket, zmq.SUBSCRIBE, 'a')
        zmq.setsockopt(socket, zmq.UNSUBSCRIBE, 'a')
      },
      c: () => {
        C.zmq_setsockopt(raw, zmq.SUBSCRIBE, 'a', 1)
        C.zmq_setsockopt(raw, zmq.UNSUBSCRIBE, 'a', 1)
      },
    }
  },
}
