// How the processes of a run use less of the CPU, and what they wait for.

import { readdirSync, readFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'

/**
 * For each process that starts from now on. With NODE_EXTRA_CA_CERTS, Node 20 parses all root certificates before it runs anything,
 * which takes twice as long as the rest of its start. Tests start thousands of processes, and connect to no other machine.
 */
export function omitExtraCertificates() {
  delete process.env.NODE_EXTRA_CA_CERTS
}

/**
 * The threads and processes that the child starts from now on inherit its priority.
 *
 * @param {import('node:child_process').ChildProcess} child that has just been started
 * @param {number | undefined} nice
 */
export function lowerPriority({ pid }, nice) {
  if (pid !== undefined && nice !== undefined && nice > getPriority()) setPriority(pid, nice)
}

/**
 * A line for each thread of a process that hangs: its id, name and state, and where it waits in the kernel. Only Linux reports them.
 *
 * @param {import('node:child_process').ChildProcess} child
 */
export function describeThreads({ pid }) {
  /** @param {string} thread */
  const line = (thread) => {
    const [stat = '', place] = ['stat', 'wchan'].map((name) =>
      readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8'),
    )
    return `  ${stat.slice(0, stat.lastIndexOf(')') + ') S'.length)} ${place}\n`
  }
  try {
    return `The threads of process ${pid}:\n${readdirSync(`/proc/${pid}/task`).map(line).join('')}`
  } catch (error) {
    return `The threads of process ${pid} cannot be read: ${String(error)}\n`
  }
}
