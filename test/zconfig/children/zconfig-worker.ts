/** Creates and destroys a wide tree and the deepest tree in a worker with the smallest usual stack. The argument is the width. */
import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { zconfig } from '../../../src/index.ts'

function inWorker(): void {
  const wide = zconfig.strLoad('a\n'.repeat(workerData as number))
  const lines = Array.from({ length: 256 }, (_, depth) => `${' '.repeat(4 * depth)}a\n`)
  const deep = zconfig.strLoad(lines.join('').slice(0, -1))
  const sizes = [wide, deep].map((each) => [...zconfig.walk(each)].length - 1)
  for (const each of [wide, deep]) zconfig.destroy(each)
  parentPort?.postMessage(sizes.join(' '))
}

if (isMainThread) {
  const worker = new Worker(new URL(import.meta.url), {
    workerData: Number(process.argv[2]),
    resourceLimits: { stackSizeMb: 2 },
  })
  const [sizes] = await once(worker, 'message')
  console.log(sizes)
} else inWorker()
