// Cleans up after a program that was killed. Idle engines exit when their program does, but busy engines do
// not notice. So a watchdog shell keeps a list of their pids. When its stdin closes, it interrupts the
// remaining engines, and kills them a second later.
//
// Windows needs no watchdog: see platform.ts.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isWindows } from './platform.ts'

/**
 * The watchdog script. It reads lines of the form `+ PID` and `- PID`. An exited process must be removed from
 * the list, because its pid can be reused. The script kills whole process groups, which include the
 * subprocesses of tasks.
 */
const WATCHDOG_SCRIPT = `while read -r sign pid; do
  if [ "$sign" = + ]; then all="$all -$pid"; continue; fi
  rest=; for each in $all; do [ "$each" = "-$pid" ] || rest="$rest $each"; done; all=$rest
done
for each in $all; do kill -INT "\${each#-}"; done
for tenth in 1 2 3 4 5 6 7 8 9 10; do
  rest=; for each in $all; do kill -0 "\${each#-}" && rest="$rest $each" || kill -9 "$each"; done; all=$rest
  [ -n "$all" ] && sleep 0.1
done
[ -z "$all" ] || kill -9 $all
rm -rf "$1"`

interface Watchdog {
  /** Null on Windows, and while the shell could not be started. */
  shell: ChildProcess | null
  folder: string
}

let watchdog: Watchdog | null = null
/** The processes to register once the shell has started. */
const pendingPids = new Set<number>()

function getWatchdog(): Watchdog {
  watchdog ??= startWatchdog()
  return watchdog
}

function startWatchdog(): Watchdog {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-engine-'))
  const shell = isWindows ? null : startShell(folder)
  if (shell === null)
    process.once('exit', () => {
      if (!watchdog?.shell) tryRemove(folder)
    })
  return { shell, folder }
}

/** Returns null if the shell cannot be started, as at the limit of processes or file descriptors. */
function startShell(folder: string): ChildProcess | null {
  const shell = spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT, 'czmq-engine-keeper', folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C in a terminal must not reach the watchdog
    detached: true,
  })
  shell.on('error', () => {})
  shell.stdin?.on('error', () => {})
  shell.unref()
  // In Bun, this pipe has no `unref`
  ;(shell.stdin as { unref?(): void } | null)?.unref?.()
  return shell.pid === undefined ? null : shell
}

/** Registers a process to be killed when this process exits. Starts the shell again if that has failed before. */
export function watchProcess(pid: number): void {
  const current = getWatchdog()
  if (isWindows) return

  pendingPids.add(pid)
  current.shell ??= startShell(current.folder)
  if (current.shell === null) return
  for (const each of pendingPids) current.shell.stdin?.write(`+ ${each}\n`)
  pendingPids.clear()
}

/** Unregisters a process that has exited. */
export function unwatchProcess(pid: number): void {
  pendingPids.delete(pid)
  watchdog?.shell?.stdin?.write(`- ${pid}\n`)
}

/** Returns an engine's folder for source files. It is removed when this process exits. */
export function getEngineFolder(engine: string): string {
  return join(getWatchdog().folder, engine)
}

export function removeEngineFolder(engine: string): void {
  if (watchdog !== null) tryRemove(join(watchdog.folder, engine))
}

function tryRemove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // On Windows, this fails while another program, such as a virus scanner, has a file open
  }
}
