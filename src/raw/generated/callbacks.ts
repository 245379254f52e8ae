// Made by `npm run generate` from the C headers and scripts/generate/raw/notes.ts. Do not edit.
import type { Pointer, PollItem } from '../types.ts'

/** The indexes of the parameters that are callbacks. */
export const callbackParameters = {
  zmq_msg_init_data: [3],
  zmq_timers_add: [2],
  zmq_threadstart: [0],
  zactor_new: [0],
  zactor_set_destructor: [1],
  zcertstore_set_loader: [1, 2],
  zchunk_frommem: [2],
  zconfig_execute: [1],
  zframe_frommem: [2],
  zhash_freefn: [2],
  zhashx_freefn: [2],
  zhashx_set_destructor: [1],
  zhashx_set_duplicator: [1],
  zhashx_set_key_destructor: [1],
  zhashx_set_key_duplicator: [1],
  zhashx_set_key_comparator: [1],
  zhashx_set_key_hasher: [1],
  zhashx_unpack_own: [1],
  zhashx_pack_own: [1],
  zlist_sort: [1],
  zlist_comparefn: [1],
  zlist_freefn: [2],
  zlistx_set_destructor: [1],
  zlistx_set_duplicator: [1],
  zlistx_set_comparator: [1],
  zloop_reader: [2],
  zloop_poller: [2],
  zloop_timer: [3],
  zloop_ticket: [1],
  zsys_handler_set: [0],
} as const

/** C: `void (zmq_free_fn)`. */
export type ZmqFreeFn = (data: Pointer | null, hint: Pointer | null) => void

/** C: `void (zmq_timer_fn)`. */
export type ZmqTimerFn = (timer_id: number, arg: Pointer | null) => void

/** C: `void (zmq_thread_fn)`. */
export type ZmqThreadFn = (argument0: Pointer | null) => void

/** C: `void (zactor_fn)`. */
export type ZactorFn = (pipe: Pointer<'zsock_t'>, args: Pointer | null) => void

/** C: `void (zactor_destructor_fn)`. */
export type ZactorDestructorFn = (self: Pointer<'zactor_t'>) => void

/** C: `void (zcertstore_loader)`. */
export type ZcertstoreLoader = (self: Pointer<'zcertstore_t'>) => void

/** C: `void (zcertstore_destructor)`. */
export type ZcertstoreDestructor = (self_p: Pointer<'void *'>) => void

/** C: `void (zchunk_destructor_fn)`. */
export type ZchunkDestructorFn = (hint: Pointer<'void *'>) => void

/** C: `int (zconfig_fct)`. */
export type ZconfigFct = (self: Pointer<'zconfig_t'>, arg: Pointer | null, level: number) => number | void

/** C: `void (zframe_destructor_fn)`. */
export type ZframeDestructorFn = (hint: Pointer<'void *'>) => void

/** C: `void (zhash_free_fn)`. */
export type ZhashFreeFn = (data: Pointer | null) => void

/** C: `void (zhashx_destructor_fn)`. */
export type ZhashxDestructorFn = (item: Pointer<'void *'>) => void

/** C: `void * (zhashx_duplicator_fn)`. */
export type ZhashxDuplicatorFn = (item: Pointer | null) => Pointer | null

/** C: `int (zhashx_comparator_fn)`. */
export type ZhashxComparatorFn = (item1: Pointer, item2: Pointer) => number | bigint

/** C: `void (zhashx_free_fn)`. */
export type ZhashxFreeFn = (data: Pointer | null) => void

/** C: `size_t (zhashx_hash_fn)`. */
export type ZhashxHashFn = (key: Pointer) => number | bigint

/** C: `char * (zhashx_serializer_fn)`. */
export type ZhashxSerializerFn = (item: Pointer | null) => Pointer | string | null

/** C: `void * (zhashx_deserializer_fn)`. */
export type ZhashxDeserializerFn = (item_str: Pointer) => Pointer | null

/** C: `int (zlist_compare_fn)`. */
export type ZlistCompareFn = (item1: Pointer, item2: Pointer) => number | bigint

/** C: `void (zlist_free_fn)`. */
export type ZlistFreeFn = (data: Pointer | null) => void

/** C: `void (zlistx_destructor_fn)`. */
export type ZlistxDestructorFn = (item: Pointer<'void *'>) => void

/** C: `void * (zlistx_duplicator_fn)`. */
export type ZlistxDuplicatorFn = (item: Pointer | null) => Pointer | null

/** C: `int (zlistx_comparator_fn)`. */
export type ZlistxComparatorFn = (item1: Pointer, item2: Pointer) => number | bigint

/** C: `int (zloop_reader_fn)`. */
export type ZloopReaderFn = (loop: Pointer<'zloop_t'>, reader: Pointer<'zsock_t'>, arg: Pointer | null) => number | void

/** C: `int (zloop_fn)`. */
export type ZloopFn = (loop: Pointer<'zloop_t'>, item: PollItem, arg: Pointer | null) => number | void

/** C: `int (zloop_timer_fn)`. */
export type ZloopTimerFn = (loop: Pointer<'zloop_t'>, timer_id: number, arg: Pointer | null) => number | void

/** C: `void (zsys_handler_fn)`. */
export type ZsysHandlerFn = (signal_value: number) => void
