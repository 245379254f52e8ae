// This is a separate file so that a program that only uses sockets does not load every compatibility
// function.

import type { CompatFunction } from './composition.ts'
import { legacyFunctions } from './legacy-functions.ts'
import { vaLists } from './va-lists.ts'
import { zauth } from './zauth.ts'
import { zbeacon } from './zbeacon.ts'
import { zcertstore } from './zcertstore.ts'
import { zctx } from './zctx.ts'
import { zmonitor } from './zmonitor.ts'
import { zproxy } from './zproxy.ts'
import { zsocket } from './zsocket.ts'
import { zsocketOptions } from './zsocket-options.ts'
import { zsockopt } from './zsockopt.ts'
import { zthread } from './zthread.ts'

const compositions: Record<string, CompatFunction> = {
  ...zctx,
  ...zsocket,
  ...zsocketOptions,
  ...zsockopt,
  ...zauth,
  ...zbeacon,
  ...zcertstore,
  ...zproxy,
  ...zmonitor,
  ...zthread,
  ...legacyFunctions,
  ...vaLists,
}

/** Returns all compatibility functions of `C`, by name. */
export function allCompositions(): Readonly<Record<string, CompatFunction>> {
  return compositions
}
