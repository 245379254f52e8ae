import { mkdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Device } from '../device/device.ts'
import type { Inventory } from '../inventory/inventory.ts'
import type { Outcome } from '../inventory/run.ts'
import { TransferFailed } from '../target/errors.ts'
import { checkName } from '../transfer/names.ts'
import type { TransferOptions, TransferProtocol, Transferred } from '../transfer/types.ts'
import { loadInventory } from './devices.ts'
import { UsageError } from './ending.ts'
import { ProgressBar } from './progress-bar.ts'
import { type Result, toFailedResult } from './result.ts'
import { type OutputFlags, runOnAll } from './run.ts'

export interface TransferFlags extends OutputFlags {
  protocol?: TransferProtocol
  checksum: boolean
  recursive?: true
  inPlace?: boolean
  onError?: 'stop' | 'continue'
}

/** `upload`: copies one file to all devices. */
export async function upload(local: string, remote: string, flags: TransferFlags): Promise<void> {
  checkNames(local, remote)
  const status = await stat(local).catch(() => null)
  if (!status?.isFile() && !(flags.recursive && status?.isDirectory()))
    throw new UsageError(`${local} is not a file`)
  await copyAll(await loadInventory(flags), (device, options) => device.upload(local, remote, options), flags)
}

/** `download`: copies one file from each device. With several devices, each gets a subfolder of `local`. */
export async function download(remote: string, local: string, flags: TransferFlags): Promise<void> {
  checkNames(local, remote)
  const inventory = await loadInventory(flags)
  const isSingle = [...inventory].length === 1
  const prepareDestination = async ({ name }: Device): Promise<string> => {
    if (isSingle) return local
    const folder = join(local, escapeFolderName(name))
    await mkdir(folder, { recursive: true, mode: 0o700 }).catch((cause: Error) => {
      throw new TransferFailed(`${folder} cannot be created: ${cause.message}`, { cause })
    })
    return `${folder}/`
  }
  await copyAll(
    inventory,
    async (device, options) => device.download(remote, await prepareDestination(device), options),
    flags,
  )
}

/** Escapes a device's name into a distinct folder name that cannot leave its parent folder on any system. */
function escapeFolderName(device: string): string {
  return device.replace(/^\.|\.$|[^\p{L}\p{N}_.@+-]/gu, (letter) =>
    Buffer.from(letter).toString('hex').toUpperCase().replace(/../g, '%$&'),
  )
}

function checkNames(local: string, remote: string): void {
  try {
    checkName('local', local)
    checkName('remote', remote)
  } catch (error) {
    throw error instanceof TypeError ? new UsageError(error.message) : error
  }
}

async function copyAll(
  inventory: Inventory,
  copy: (device: Device, options: TransferOptions) => Promise<Transferred>,
  flags: TransferFlags,
): Promise<void> {
  const { protocol, checksum, inPlace, recursive = false, onError = 'stop' } = flags
  const bar = new ProgressBar([...inventory].length)
  await runOnAll(
    inventory,
    async (device, { name }, signal) => {
      const options: TransferOptions = {
        signal,
        checksum,
        recursive,
        onError,
        ...(protocol && { protocol }),
        ...(inPlace !== undefined && { inPlace }),
        progress: (now) => bar.set(name, now),
      }
      return copy(device, options).finally(() => bar.end(name))
    },
    toTransferResult,
    { ...flags, detail: () => bar.text },
  )
}

function toTransferResult({ device, value, error }: Outcome<Transferred>): Result {
  if (error) return toFailedResult(device, error)
  const { bytes, protocol, checksum, files, failed = [] } = value
  const count = files === undefined ? '' : ` in ${files} ${files === 1 ? 'file' : 'files'}`
  const text = `${bytes} bytes${count} copied by ${protocol.toUpperCase()}, ${checksum === null ? 'size verified' : `verified by ${checksum}`}`
  const json = { device, ok: failed.length === 0, ...value }
  if (json.ok) return { device, text, rows: null, failure: null, json }
  const failure = `${failed.length} ${failed.length === 1 ? 'entry' : 'entries'} failed; ${text}`
  return { device, text: failed.map(({ message }) => message).join('\n'), rows: null, failure, json }
}
