import { C, cast, readBytes, zarmour, zcert, zcertstore, zchunk, zconfig, zmq, zsys, zuuid } from 'czmq'
import { bytes, must, type Rows } from './scene.ts'

const CONFIG = 'server\n    port = 5555\n    name = a\n'

/** The other classes that a program may use for each message. */
export const VALUES: Rows = {
  'zcert: publicTxt, meta': () => {
    const cert = zcert.new()
    const raw = cast<'zcert_t'>(cert.pointer)
    return {
      namespace: () => {
        zcert.publicTxt(cert)
        zcert.meta(cert, 'name')
      },
      c: () => {
        C.zcert_public_txt(raw)
        C.zcert_meta(raw, 'name')
      },
    }
  },
  'zcert: dup, destroy': () => {
    const cert = zcert.new()
    const raw = cast<'zcert_t'>(cert.pointer)
    return {
      namespace: () => zcert.destroy(zcert.dup(cert)),
      c: () => C.zcert_destroy([C.zcert_dup(raw)]),
    }
  },
  'zcertstore: lookup of an unknown key': () => {
    const store = zcertstore.new(null)
    const raw = cast<'zcertstore_t'>(store.pointer)
    const key = zcert.publicTxt(zcert.new())
    return {
      namespace: () => zcertstore.lookup(store, key),
      c: () => C.zcertstore_lookup(raw, key),
    }
  },
  'zconfig: get': () => {
    const config = zconfig.strLoad(CONFIG)
    const raw = cast<'zconfig_t'>(config.pointer)
    return {
      namespace: () => zconfig.get(config, 'server/port', ''),
      c: () => C.zconfig_get(raw, 'server/port', ''),
    }
  },
  'zconfig: locate, value': () => {
    const config = zconfig.strLoad(CONFIG)
    const raw = cast<'zconfig_t'>(config.pointer)
    return {
      namespace: () => zconfig.value(must(zconfig.locate(config, 'server/port'))),
      c: () => C.zconfig_value(must(C.zconfig_locate(raw, 'server/port'))),
    }
  },
  'zconfig: put': () => {
    const config = zconfig.strLoad(CONFIG)
    const raw = cast<'zconfig_t'>(config.pointer)
    return {
      namespace: () => zconfig.put(config, 'server/port', '1'),
      c: () => C.zconfig_put(raw, 'server/port', '1'),
    }
  },
  'zconfig: strLoad, destroy': () => ({
    namespace: () => zconfig.destroy(zconfig.strLoad(CONFIG)),
    c: () => C.zconfig_destroy([C.zconfig_str_load(CONFIG)]),
  }),
  'zconfig: strSave': () => {
    const config = zconfig.strLoad(CONFIG)
    const raw = cast<'zconfig_t'>(config.pointer)
    return {
      namespace: () => zconfig.strSave(config),
      c: () => C.zconfig_str_save(raw),
    }
  },
  'zchunk: new, digest, destroy': () => ({
    namespace: () => {
      using chunk = zchunk.new(bytes)
      zchunk.digest(chunk)
    },
    c: () => {
      const chunk = must(C.zchunk_new(bytes, 32))
      C.zchunk_digest(chunk)
      C.zchunk_destroy([chunk])
    },
  }),
  'zchunk: set, append, data': () => {
    const chunk = zchunk.new(bytes)
    const raw = cast<'zchunk_t'>(chunk.pointer)
    const half = bytes.subarray(16)
    return {
      namespace: () => {
        zchunk.set(chunk, half)
        zchunk.append(chunk, half)
        zchunk.data(chunk)
      },
      c: () => {
        C.zchunk_set(raw, half, 16)
        C.zchunk_append(raw, half, 16)
        readBytes(C.zchunk_data(raw), C.zchunk_size(raw))
      },
    }
  },
  'zchunk: pack, unpack': () => {
    const chunk = zchunk.new(bytes)
    const raw = cast<'zchunk_t'>(chunk.pointer)
    return {
      namespace: () => {
        using frame = zchunk.pack(chunk)
        zchunk.destroy(zchunk.unpack(frame))
      },
      c: () => {
        const frame = C.zchunk_pack(raw)
        C.zchunk_destroy([C.zchunk_unpack(frame)])
        C.zframe_destroy([frame])
      },
    }
  },
  'zarmour: encode': () => {
    const armour = zarmour.new()
    const raw = cast<'zarmour_t'>(armour.pointer)
    return {
      namespace: () => zarmour.encode(armour, bytes),
      c: () => C.zarmour_encode(raw, bytes, 32),
    }
  },
  'zarmour: decode': () => {
    const armour = zarmour.new()
    const raw = cast<'zarmour_t'>(armour.pointer)
    const text = bytes.toString('base64')
    return {
      namespace: () => zchunk.destroy(zarmour.decode(armour, text)),
      c: () => C.zchunk_destroy([C.zarmour_decode(raw, text)]),
    }
  },
  'zmq: z85Encode, z85Decode': () => {
    const text = Buffer.alloc(41)
    const data = Buffer.alloc(32)
    return {
      namespace: () => zmq.z85Decode(zmq.z85Encode(bytes)),
      c: () => C.zmq_z85_decode(data, must(C.zmq_z85_encode(text, bytes, 32))),
    }
  },
  'zuuid: new, str, destroy': () => ({
    namespace: () => {
      using uuid = zuuid.new()
      zuuid.str(uuid)
    },
    c: () => {
      const uuid = C.zuuid_new()
      C.zuuid_str(uuid)
      C.zuuid_destroy([uuid])
    },
  }),
  'zuuid: set, strCanonical': () => {
    const uuid = zuuid.new()
    const raw = cast<'zuuid_t'>(uuid.pointer)
    const data = bytes.subarray(16)
    return {
      namespace: () => {
        zuuid.set(uuid, data)
        zuuid.strCanonical(uuid)
      },
      c: () => {
        C.zuuid_set(raw, data)
        C.zuuid_str_canonical(raw)
      },
    }
  },
  'zsys: interrupted, and zmq.errno': () => ({
    namespace: () => zsys.interrupted() || zmq.errno(),
    c: () => C.zsys_interrupted || C.zmq_errno(),
  }),
  'zsys: info, without a log': () => ({
    namespace: () => zsys.info('hello'),
    c: () => C.zsys_info('%s', 'hello'),
  }),
}
