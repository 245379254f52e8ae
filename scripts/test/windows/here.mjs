// Runs the suite of `npm test -- windows` on real Windows, in the current Node, for CI. It needs `npm ci`,
// and czmq's native package in node_modules. The last line on stdout is always "N passed, N failed".

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { compileTests } from '../../../test/helpers/compiled.ts'
import { showFailures } from '../output.mjs'
import { printTable } from '../runtimes/table.mjs'
import { runGroup } from './mocha.mjs'
import { planGroups } from './suite.mjs'

/** @typedef {import('./wine.mjs').Wine} Wine */
/** @typedef {import('../runtimes/table.mjs').Row} Row */

/**
 * A stand-in for Wine that runs every program with the current Node.
 *
 * @type {Wine}
 */
const nativeRunner = {
  async run(_node, args, { log, deadline, env }) {
    const file = openSync(log, 'w')
    const options = { env: { ...process.env, ...env }, timeout: deadline }
    const child = spawn(process.execPath, args, { ...options, stdio: ['ignore', file, file] })
    closeSync(file)
    const [status, signal] = await once(child, 'exit')
    return { status, signal, late: child.killed, output: readFileSync(log, 'utf8') }
  },
  end: () => {},
}

const groups = planGroups(process.argv.slice(2), 'full')
const compiled = compileTests(groups.flatMap(({ files }) => files))
/** @type {Row[]} */
const rows = []
for (const group of groups) {
  const start = performance.now()
  const task = { wine: nativeRunner, modules: 'node_modules', compiled, node: 'node', only: undefined }
  const counts = await runGroup(task, group)
  showFailures(counts)
  const seconds = (performance.now() - start) / 1000
  rows.push({ name: `node ${process.versions.node}`, way: group.title, counts, seconds })
}
process.exitCode = printTable(rows, 'counts')
