// Ends what a killed program leaves behind. Engines end by themselves when their program has ended, but not while they compute; so a
// shell holds a list of them. When its standard input ends, it interrupts those that are left, and kills them after a second.
// Windows needs no shell: see platform.ts.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isWindows } from './platform.ts'

/**
 * Lines are `+ PID` or `- PID`: a process that has ended must leave the list, because its number can be given to another one. What is
 * killed is its process group, with programs that tasks have started.
 */
const SCRIPT = `while read -r sign pid; do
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

interface Keeper {
  shell: ChildProcess | null
  folder: string
}

let keeper: Keeper | null = null

function ready(): Keeper {
  keeper ??= start()
  return keeper
}

function start(): Keeper {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-engine-'))
  if (!isWindows) return { shell: startShell(folder), folder }
  process.once('exit', () => remove(folder))
  return { shell: null, folder }
}

function startShell(folder: string): ChildProcess {
  const shell = spawn('/bin/sh', ['-c', SCRIPT, 'czmq-engine-keeper', folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C in a terminal is not for it
    detached: true,
  })
  shell.on('error', () => {})
  shell.stdin?.on('error', () => {})
  shell.unref()
  ;(shell.stdin as unknown as { unref(): void } | null)?.unref()
  return shell
}

/** The process is killed when this one has ended. */
export function keep(pid: number): void {
  ready().shell?.stdin?.write(`+ ${pid}\n`)
}

/** The process has ended. */
export function release(pid: number): void {
  keeper?.shell?.stdin?.write(`- ${pid}\n`)
}

/** Where an engine may write source files; removed when this process has ended. */
export function folderFor(engine: string): string {
  return join(ready().folder, engine)
}

export function removeFolder(engine: string): void {
  if (keeper !== null) remove(join(keeper.folder, engine))
}

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // Windows refuses while another program, such as a virus scanner, has a file open
  }
}
