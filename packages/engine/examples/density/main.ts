/**
 * Finds the most and the least repetitive files in a folder. All cores compress the files as far as possible,
 * and the compressed size serves as a measure of information.
 *
 * Usage: npm run example -- engine [FOLDER]
 */
import { readdir } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { Engines, module } from '@czmq/engine'
import type { Measurement } from './measure.ts'
import { escapeControls, formatReport, showProgress } from './report.ts'

/** Hidden files, and folders that contain dependencies or build output. */
const IGNORED_NAMES = /^(?:\..*|node_modules|dist|build|target|__pycache__)$/

async function listFiles(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true })
  const found = entries
    .filter((entry) => !IGNORED_NAMES.test(entry.name))
    .map(async (entry) => {
      if (entry.isDirectory()) return listFiles(join(folder, entry.name))
      return entry.isFile() ? [join(folder, entry.name)] : []
    })
  return (await Promise.all(found)).flat()
}

const folder = resolve(process.argv[2] ?? '.')
const files = await listFiles(folder).catch((error: Error) => {
  console.error(escapeControls(error.message))
  process.exit(2)
})
const engines = await Engines.start()
const { measure } = module<typeof import('./measure.ts')>(new URL('./measure.ts', import.meta.url))

const measured: Measurement[] = []
const start = performance.now()
for await (const result of engines.map(measure, files, { progress: showProgress }).settled()) {
  if (result.status === 'fulfilled') measured.push(result.value)
  else console.error(escapeControls(String(result.reason)))
}
const seconds = (performance.now() - start) / 1000

const short = measured.map((file) => ({ ...file, name: file.name.slice(folder.length + 1) }))
console.log(formatReport(short))
const work = [...engines].reduce((sum, { statistics }) => sum + statistics.busyTime, 0) / 1000
console.log(
  `\n${engines.length} engines did ${work.toFixed(1)} s of work in ${seconds.toFixed(1)} s: ${(work / seconds).toFixed(1)} times as fast as one`,
)
await engines.close()
