import { cProgram, nodeProgram, withBase } from './contestants.ts'
import { compareRates, mapValues } from './method/compare.ts'
import { SYSTEM_LIBRARY_ENV } from './method/library.ts'
import { createRunner, start } from './method/programs.ts'
import { tabulate } from './method/tables.ts'

const CLASSES = {
  '`zstr`': 'zstr',
  '`zframe`': 'zframe',
  '`zmsg` of three frames': 'zmsg',
  'the same, read with `first` and `next`': 'walk',
}

/** Creates, sends, receives and destroys messages over inproc in one thread, with the namespaces and with C. */
export function measureFrames(): Promise<string> {
  // All use the system's library, so that only the binding differs
  const czmq = { ...nodeProgram('frames.ts'), env: SYSTEM_LIBRARY_ENV }
  const all = { "czmq, system's library": czmq, C: cProgram('frames'), ...withBase('base', czmq) }
  return tabulate({ title: 'messages per second, 32 B, inproc', peers: ['C'] }, CLASSES, (name) =>
    compareRates(mapValues(all, (program) => () => createRunner([start(program, name)]))),
  )
}
