// Runs scenarios in child processes, evaluates their samples, and prints the verdicts.

import { spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { COLUMNS, columnNames, formatAmount, normalisePace, WARM_UP_FRACTION } from './columns.mjs'
import { trendOf } from './judge.mjs'
import { plot } from './plot.mjs'
import { BASELINE, broadcastScenarios, threads } from './scenarios.mjs'

/** @typedef {import('./columns.mjs').Sample} Sample */
/** @typedef {import('./columns.mjs').Column} Column */
/** @typedef {import('./judge.mjs').Trend} Trend */
/** @typedef {{ seconds: number, jobs: number, interval: number, samples: number, folder: string }} Options */
/** @typedef {{ name: string, samples: Sample[], failure: string, trends: Partial<Record<Column, Trend>> }} Result */

const PROGRAM = join(import.meta.dirname, 'process.mjs')
/** Extra milliseconds for starting and ending a scenario, after which it counts as hung. */
const GRACE_MS = 150_000

/**
 * @param {readonly string[]} names
 * @param {Options} options
 * @returns {Promise<number>} the exit code
 */
export async function soak(names, options) {
  mkdirSync(options.folder, { recursive: true })
  const left = [...names]
  /** @type {number[]} */
  const codes = []
  // The baseline runs first, because others are compared with it. Its own growth is expected
  const baseline = names.some((name) => name in threads) ? judgeResult(await run(BASELINE, options)) : null
  if (baseline) publish(baseline, options)
  const work = async () => {
    for (let name = left.shift(); name !== undefined; name = left.shift()) {
      const result = judgeResult(await run(name, options), baseline)
      publish(result, options)
      codes.push(codeOf(result))
    }
  }
  await Promise.all(Array.from({ length: options.jobs }, work))
  if (codes.includes(1)) return 1
  return Math.max(...codes)
}

/**
 * @param {Result} result
 * @param {Options} options
 */
function publish(result, { folder }) {
  writeFileSync(join(folder, `${result.name}.json`), `${JSON.stringify(result)}\n`)
  writeFileSync(join(folder, `${result.name}.svg`), plot(result))
  console.log(report(result))
}

/**
 * Wraps a command in a network namespace with one broadcast interface. Nothing leaves the machine, and no
 * other program takes its ports.
 *
 * @param {string[]} command
 */
function inOwnNetwork(command) {
  const steps = [
    'ip link add net0 type veth peer name net1',
    'ip address add 10.77.0.1/24 broadcast + dev net0',
    ...['lo', 'net0', 'net1'].map((each) => `ip link set ${each} up`),
    'exec "$@"',
  ]
  return ['unshare', '--map-root-user', '--net', 'sh', '-c', steps.join(' && '), 'sh', ...command]
}

/**
 * @param {string} name
 * @param {Options} options
 * @returns {Promise<Result>}
 */
function run(name, { seconds, interval, samples }) {
  const args = [name, seconds, interval, samples].map(String)
  const node = [process.execPath, '--expose-gc', PROGRAM, ...args]
  const [command = '', ...words] = broadcastScenarios.includes(name) ? inOwnNetwork(node) : node
  const child = spawn(command, words, { stdio: ['ignore', 'pipe', 'pipe'] })
  let [out, errors] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text) => {
    out += text
  })
  child.stderr.setEncoding('utf8').on('data', (text) => {
    errors += text
  })
  const watch = setTimeout(
    () => {
      errors += 'it did not end in time'
      child.kill('SIGKILL')
    },
    seconds * 2000 + GRACE_MS,
  )
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('close', (code, signal) => {
      clearTimeout(watch)
      const failure = code === 0 && errors === '' ? '' : `${signal ?? `exit code ${code}`}: ${errors.trim()}`
      const lines = out.split('\n').filter((line) => line.endsWith('}'))
      resolve({ name, samples: lines.map((line) => JSON.parse(line)), failure, trends: {} })
    })
  })
}

/**
 * @param {Result} result
 * @param {Result | null} [baseline] of the same run, for scenarios that start worker threads
 * @returns {Result}
 */
export function judgeResult(result, baseline = null) {
  const points = normalisePace(result.samples)
  const end = points.at(-1)?.at ?? 0
  const rest = points.filter(({ at }) => at >= end * WARM_UP_FRACTION)
  const trends = columnNames.map((name) => [
    name,
    trendOf(
      rest.map(({ at, sample }) => ({ x: at, y: sample[name] })),
      allowedOf(result, name, baseline),
    ),
  ])
  return { ...result, trends: Object.fromEntries(trends) }
}

/**
 * @param {Result} result
 * @param {Column} column
 * @param {Result | null} baseline
 */
function allowedOf({ name, samples }, column, baseline) {
  const { allowed } = COLUMNS[column]
  const count = threads[name]
  if (!count || !baseline) return allowed
  const { rounds, seconds } = samples.at(-1) ?? { rounds: 0, seconds: 1 }
  return allowed + (count * keptByThread(baseline, column) * rounds) / seconds
}

/**
 * Returns the upper bound of what a worker thread leaks without this package.
 *
 * @param {Result} baseline
 * @param {Column} column
 */
function keptByThread({ samples, trends }, column) {
  const { rounds, seconds } = samples.at(-1) ?? { rounds: 1, seconds: 0 }
  const upper = trends[column]?.upper ?? 0
  return column === 'rss' || column === 'native'
    ? (Math.max(Number.isFinite(upper) ? upper : 0, 0) * seconds) / rounds
    : 0
}

/** @param {Result} result */
function codeOf({ failure, trends }) {
  const verdicts = Object.values(trends).map(({ verdict }) => verdict)
  if (failure !== '' || verdicts.includes('grows')) return 1
  return verdicts.includes('unclear') ? 2 : 0
}

/** @param {Result} result */
function report({ name, samples, failure, trends }) {
  const last = samples.at(-1)
  const head = `${name}: ${last?.rounds ?? 0} rounds in ${(last?.seconds ?? 0).toFixed(0)} s${failure && `, FAILED (${failure})`}`
  const rows = columnNames.map((column) => {
    const trend = trends[column]
    const { unit } = COLUMNS[column]
    return trend
      ? `  ${column.padEnd(12)}${trend.verdict.padEnd(8)}${formatAmount(last?.[column] ?? 0, unit).padStart(11)}  ${formatAmount(trend.slope, unit)}/s  (${formatAmount(trend.lower, unit)} to ${formatAmount(trend.upper, unit)})`
      : ''
  })
  return [head, ...rows].join('\n')
}
