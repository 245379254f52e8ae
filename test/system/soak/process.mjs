// Runs one scenario, and prints a sample per second as a line of JSON: `process.mjs NAME SECONDS INTERVAL
// SAMPLES`. SAMPLES is the minimum number of samples. The exit code is 1 if handles are left after the
// scenario has ended.

import { readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { setImmediate as turn, setTimeout as wait } from 'node:timers/promises'
import { diagnostics, library, liveHandles } from 'czmq'
import koffi from 'koffi'
import { scenarios } from './scenarios.mjs'

const [, , name = '', seconds = '', interval = '', least = ''] = process.argv
const begin = scenarios[name]
if (!begin) throw new Error(`there is no scenario ${name}`)
const { trim, inUse } = findMalloc()
const start = performance.now()
const { step, end } = await begin()
let rounds = 0
let samples = 0
for (let next = 0; ;) {
  await step(rounds++)
  const spent = performance.now() - start
  if (spent < next) continue
  console.log(JSON.stringify(await sample()))
  samples++
  // Exclude the time for sampling, in which nothing grows
  next = performance.now() - start + Number(interval)
  if (spent >= Number(seconds) * 1000 && samples >= Number(least)) break
}
await end?.()
await settle()
if (liveHandles() > 0) throw new Error(`handles are left: ${JSON.stringify(diagnostics().live)}`)

async function sample() {
  await settle()
  trim()
  const { rss, heapUsed, external, arrayBuffers } = process.memoryUsage()
  return {
    seconds: (performance.now() - start) / 1000,
    rounds,
    rss,
    native: inUse(),
    heap: heapUsed,
    external,
    buffers: arrayBuffers,
    descriptors: count('fd'),
    threads: count('task'),
    handles: liveHandles(),
  }
}

/** @param {string} folder */
function count(folder) {
  return readdirSync(`/proc/self/${folder}`).length
}

/**
 * Binds two functions of glibc. `malloc_trim` releases free memory, which would otherwise hide a leak.
 * `mallinfo2` reports the allocated bytes of all threads. With other C libraries, the functions do nothing
 * and report 0.
 */
function findMalloc() {
  try {
    const libc = koffi.load(null)
    const names = 'arena ordblks smblks hblks hblkhd usmblks fsmblks uordblks fordblks keepcost'.split(' ')
    const mallinfo = koffi.struct(Object.fromEntries(names.map((name) => [name, 'size_t'])))
    const [trim, info] = [libc.func('malloc_trim', 'int', ['size_t']), libc.func('mallinfo2', mallinfo, [])]
    const inUse = () => {
      const { uordblks, hblkhd } = info()
      return Number(uordblks) + Number(hblkhd)
    }
    return { trim: () => trim(0), inUse }
  } catch {
    return { trim: () => undefined, inUse: () => 0 }
  }
}

/** Waits until dropped objects are collected, and libzmq's threads have destroyed the closed sockets. */
async function settle() {
  const deadline = performance.now() + 1000
  let before = ''
  for (let same = 0; same < 3 && performance.now() < deadline;) {
    globalThis.gc?.()
    await turn()
    await wait(5)
    const now = [count('fd'), count('task'), liveHandles()].join(' ')
    same = now === before ? same + 1 : 0
    before = now
  }
  // The addon would keep collected frames for up to a second, which makes samples jump
  if (library.addon) createRequire(import.meta.url)(library.addon.path).freeCollected()
}
