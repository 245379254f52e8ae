import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { drawChart } from './chart.ts'
import { ROOT, readPage, replaceResults } from './results.ts'

/** Replaces one benchmark's results in its page, and updates the chart. */
export function publish(page: string, name: string, results: string): void {
  writeFileSync(join(ROOT, page), replaceResults(readPage(page), name, results))
  updateChart()
}

/** Updates the chart from the published tables. */
export function updateChart(): void {
  writeFileSync(join(ROOT, 'docs/guide/benchmark.svg'), drawChart())
}
