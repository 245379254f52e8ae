// Preloaded into the pipeline's processes to inject a fault at a fixed point, so that it is reproducible. The
// variable `SABOTAGE` describes the fault as JSON.

import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

/**
 * @typedef {object} Sabotage
 * @property {number[]} [processes] the numbers of the affected workers
 * @property {number} [parentOf] the number of the worker that sends the signal to the main program instead
 * @property {number} [at] the number of the file at which the fault occurs; 0 is at startup
 * @property {NodeJS.Signals} [signal] the signal that they receive; without one, they exit with code 3
 * @property {string} [file] the end of the name of the file or folder to damage
 * @property {'vanish' | 'fifo' | 'forbid' | 'break'} [fate] the damage, applied just before it is read
 * @property {boolean} [memory] whether every process prints its peak memory in KiB at exit
 */

/** @type {Sabotage} */
const sabotage = JSON.parse(process.env.SABOTAGE ?? '{}')
const { openSync, readdirSync, readSync } = fs
const [, program = '', number] = process.argv
const self = program.endsWith('worker.ts') ? Number(number) : 0
let startedFileCount = 0
let spoiled = -1
let reads = 0

if (sabotage.processes?.includes(self) && sabotage.at === 0) injectFault()
if (sabotage.memory) process.once('exit', printMemory)
fs.openSync = openFile
fs.readSync = /** @type {typeof fs.readSync} */ (readFile)
fs.readdirSync = /** @type {typeof fs.readdirSync} */ (readFolder)
syncBuiltinESMExports()

function begin() {
  if (++startedFileCount !== sabotage.at) return
  if (sabotage.processes?.includes(self)) injectFault()
  if (sabotage.parentOf === self) process.kill(process.ppid, sabotage.signal)
}

function injectFault() {
  if (sabotage.signal === undefined) process.exit(3)
  process.kill(process.pid, sabotage.signal)
}

function printMemory() {
  fs.writeSync(2, `process ${self}: ${process.resourceUsage().maxRSS} KiB\n`)
}

/** @type {typeof fs.openSync} */
function openFile(path, flags, mode) {
  // The pipeline gives its paths as bytes, unlike Node when it loads modules.
  if (!Buffer.isBuffer(path)) return openSync(path, flags, mode)
  begin()
  const isMeant = sabotage.file !== undefined && path.toString().endsWith(sabotage.file)
  if (isMeant) spoil(path)
  const descriptor = openSync(path, flags, mode)
  // The system gives the number of a closed file to the next one.
  if (isMeant) spoiled = descriptor
  else if (descriptor === spoiled) spoiled = -1
  return descriptor
}

/**
 * @param {import('node:fs').PathLike} path
 * @param {any} options
 */
function readFolder(path, options) {
  const isMeant =
    Buffer.isBuffer(path) && sabotage.file !== undefined && path.toString().endsWith(sabotage.file)
  if (isMeant && sabotage.fate === 'forbid') throw new Error('EACCES: permission denied, scandir')
  return readdirSync(path, options)
}

/** @param {Buffer} path */
function spoil(path) {
  if (sabotage.fate === 'vanish') fs.unlinkSync(path)
  if (sabotage.fate === 'fifo') fs.renameSync(process.env.FIFO ?? '', path)
  if (sabotage.fate === 'forbid') throw new Error('EACCES: permission denied, open')
}

/**
 * @param {number} descriptor
 * @param {[Buffer]} rest
 */
function readFile(descriptor, ...rest) {
  const isMeant = descriptor === spoiled && sabotage.fate === 'break'
  if (isMeant && ++reads > 1) throw new Error('EIO: i/o error, read')
  return readSync(descriptor, ...rest)
}
