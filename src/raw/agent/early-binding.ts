import { errnoName } from '../../common/errors.ts'
import { closeAtThreadEnd } from '../closing/thread-end.ts'
import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { writeInteger } from '../io/socket-option-access.ts'
import { eventsOf } from '../io/socket-state.ts'
import { receiveMultipart, sendMultipart } from '../threads/agent-link.ts'
import type { Pointer } from '../types.ts'
import { ProxyLane } from './proxy-lane.ts'
import { bindTo, setOptions } from './socket-set-up.ts'

/**
 * Calls every C function that the proxy and gossip threads use, so that koffi binds them all now. If koffi
 * binds a function while its worker is being terminated, it aborts the process (`napi_throw`).
 */
export function bindEarly(context: Pointer<'zctx_t'>, control: string, warn: (text: string) => void): void {
  const address = `${control}.early-binding`
  const front = C.zsocket_new(context, zmq.DEALER)
  const back = C.zsocket_new(context, zmq.DEALER)
  for (const each of [front, back]) closeAtThreadEnd(each)
  const lane = new ProxyLane((errno) => {
    const code = errnoName(errno)
    // ETERM is a normal shutdown: the program has terminated the context
    if (code !== 'ETERM')
      warn(`A proxy or gossip thread could not send its test message at startup: ${code}.`)
  })

  setOptions(front, { zapDomain: 'x' })
  writeInteger(front, zmq.SNDHWM, 0)
  bindTo(front, address)
  C.zmq_connect(back, address)
  C.zsock_last_endpoint(front)

  sendMultipart(back, ['a', 'b'])
  // Use `front` as the source, destination and capture socket. If `back` were the capture socket, the
  // captured copy would arrive at `front` and be forwarded again
  if (eventsOf(front) & zmq.POLLIN) lane.forward(front, front, front)
  receiveMultipart(back)

  lane.destroy()
  for (const each of [front, back]) C.zsocket_destroy(context, each)
}
