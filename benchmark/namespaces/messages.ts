import { C, cast, readBytes, zframe, zmsg } from 'czmq'
import { bytes, must, newFrame, newMessage, type Rows } from './scene.ts'

/** Reading and changing frames and messages. */
export const MESSAGES: Rows = {
  'zframe: size, more, setMore, is': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => {
        zframe.size(frame)
        zframe.setMore(frame, zframe.more(frame))
        zframe.is(frame)
      },
      c: () => {
        C.zframe_size(raw)
        C.zframe_set_more(raw, C.zframe_more(raw))
        C.zframe_is(raw)
      },
    }
  },
  'zframe: data': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => zframe.data(frame),
      c: () => readBytes(C.zframe_data(raw), C.zframe_size(raw)),
    }
  },
  'zframe: dataInto': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => zframe.dataInto(frame, bytes),
      c: () => C.memcpy(bytes, must(C.zframe_data(raw)), C.zframe_size(raw)),
    }
  },
  'zframe: strdup, streq, strhex': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => {
        zframe.strdup(frame)
        zframe.streq(frame, 'hello')
        zframe.strhex(frame)
      },
      c: () => {
        C.zframe_strdup(raw)
        C.zframe_streq(raw, 'hello')
        C.zframe_strhex(raw)
      },
    }
  },
  'zframe: meta': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => zframe.meta(frame, 'User-Id'),
      c: () => C.zframe_meta(raw, 'User-Id'),
    }
  },
  'zframe: setRoutingId, routingId, setGroup, group': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => {
        zframe.setRoutingId(frame, zframe.routingId(frame))
        zframe.setGroup(frame, 'a')
        zframe.group(frame)
      },
      c: () => {
        C.zframe_set_routing_id(raw, C.zframe_routing_id(raw))
        C.zframe_set_group(raw, 'a')
        C.zframe_group(raw)
      },
    }
  },
  'zframe: reset': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => zframe.reset(frame, bytes),
      c: () => C.zframe_reset(raw, bytes, 32),
    }
  },
  'zframe: dup, eq, destroy': () => {
    const [frame, raw] = newFrame()
    return {
      namespace: () => {
        using copy = zframe.dup(frame)
        zframe.eq(frame, copy)
      },
      c: () => {
        const copy = C.zframe_dup(raw)
        C.zframe_eq(raw, copy)
        C.zframe_destroy([copy])
      },
    }
  },
  'zframe: from, newEmpty, destroy': () => ({
    namespace: () => {
      zframe.destroy(zframe.from('hello'))
      zframe.destroy(zframe.newEmpty())
    },
    c: () => {
      C.zframe_destroy([C.zframe_from('hello')])
      C.zframe_destroy([C.zframe_new_empty()])
    },
  }),
  'zmsg: new, addstr, addmem, pushmem, destroy': () => ({
    namespace: () => {
      using message = zmsg.new()
      zmsg.addstr(message, 'a')
      zmsg.addmem(message, bytes)
      zmsg.pushmem(message, bytes)
    },
    c: () => {
      const message = C.zmsg_new()
      C.zmsg_addstr(message, 'a')
      C.zmsg_addmem(message, bytes, 32)
      C.zmsg_pushmem(message, bytes, 32)
      C.zmsg_destroy([message])
    },
  }),
  'zmsg: size, contentSize, is, eq': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.size(message)
        zmsg.contentSize(message)
        zmsg.is(message)
        zmsg.eq(message, message)
      },
      c: () => {
        C.zmsg_size(raw)
        C.zmsg_content_size(raw)
        C.zmsg_is(raw)
        C.zmsg_eq(raw, raw)
      },
    }
  },
  'zmsg: setRoutingId, routingId': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => zmsg.setRoutingId(message, zmsg.routingId(message)),
      c: () => C.zmsg_set_routing_id(raw, C.zmsg_routing_id(raw)),
    }
  },
  'zmsg: pushstr, popstr': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.pushstr(message, 'x')
        zmsg.popstr(message)
      },
      c: () => {
        C.zmsg_pushstr(raw, 'x')
        C.zmsg_popstr(raw)
      },
    }
  },
  'zmsg: pop, append, prepend': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.append(message, must(zmsg.pop(message)))
        zmsg.prepend(message, must(zmsg.pop(message)))
      },
      c: () => {
        C.zmsg_append(raw, [C.zmsg_pop(raw)])
        C.zmsg_prepend(raw, [C.zmsg_pop(raw)])
      },
    }
  },
  'zmsg: remove, add': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        const frame = must(zmsg.first(message))
        zmsg.remove(message, frame)
        zmsg.add(message, frame)
      },
      c: () => {
        const frame = must(C.zmsg_first(raw))
        C.zmsg_remove(raw, frame)
        C.zmsg_append(raw, [frame])
      },
    }
  },
  'zmsg: first, next, last': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.first(message)
        zmsg.next(message)
        zmsg.last(message)
      },
      c: () => {
        C.zmsg_first(raw)
        C.zmsg_next(raw)
        C.zmsg_last(raw)
      },
    }
  },
  'zmsg: frames': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => [...zmsg.frames(message)],
      c: () => {
        let frame = C.zmsg_first(raw)
        while (frame) frame = C.zmsg_next(raw)
      },
    }
  },
  'zmsg: wrap, unwrap': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        zmsg.wrap(message, zframe.from('id'))
        zframe.destroy(zmsg.unwrap(message))
      },
      c: () => {
        C.zmsg_wrap(raw, C.zframe_from('id'))
        C.zframe_destroy([C.zmsg_unwrap(raw)])
      },
    }
  },
  'zmsg: encode, decode': () => {
    const [message, raw] = newMessage()
    return {
      namespace: () => {
        using frame = zmsg.encode(message)
        zmsg.destroy(zmsg.decode(frame))
      },
      c: () => {
        const frame = C.zmsg_encode(raw)
        C.zmsg_destroy([C.zmsg_decode(frame)])
        C.zframe_destroy([frame])
      },
    }
  },
  'zmsg: addmsg, popmsg': () => {
    const [message, raw] = newMessage()
    const outer = zmsg.new()
    const rawOuter = cast<'zmsg_t'>(outer.pointer)
    return {
      namespace: () => {
        zmsg.addmsg(outer, zmsg.dup(message))
        zmsg.destroy(zmsg.popmsg(outer))
      },
      c: () => {
        C.zmsg_addmsg(rawOuter, [C.zmsg_dup(raw)])
        C.zmsg_destroy([C.zmsg_popmsg(rawOuter)])
      },
    }
  },
  'zmsg: newSignal, signal, destroy': () => ({
    namespace: () => {
      using message = zmsg.newSignal(1)
      zmsg.signal(message)
    },
    c: () => {
      const message = C.zmsg_new_signal(1)
      C.zmsg_signal(message)
      C.zmsg_destroy([message])
    },
  }),
}
