import { mkdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Device } from '../device/device.ts'
import type { Inventory } from '../inventory/inventory.ts'
import type { Outcome } from '../inventory/run.ts'
import { TransferFailed } from '../target/errors.ts'
import { checkName } from '../transfer/names.ts'
import type { TransferOptions, TransferProtocol, Transferred } from '../transfer/types.ts'
import { devicesOf } from './devices.ts'
import { UsageError } from './ending.ts'
import { ProgressBar } from './progress-bar.ts'
import { failed, type Result } from './result.ts'
import { type OutputFlags, workOn } from './run.ts'

export interface TransferFlags extends OutputFlags {
  protocol?: TransferProtocol
  checksum: boolean
}

/** `upload`: copies one file to all devices. */
export async function upload(local: string, remote: string, flags: TransferFlags): Promise<void> {
  checkNames(local, remote)
  if (!(await stat(local).catch(() => null))?.isFile()) throw new UsageError(`${local} is not a file`)
  await copyAll(await devicesOf(flags), (device, options) => device.upload(local, remote, options), flags)
}

/** `download`: copies one file from each device. With several devices, each gets a subfolder of `local`. */
export async function download(remote: string, local: string, flags: TransferFlags): Promise<void> {
  checkNames(local, remote)
  const inventory = await devicesOf(flags)
  const isAlone = [...inventory].length === 1
  const placeFor = async ({ name }: Device): Promise<string> => {
    if (isAlone) return local
    const folder = join(local, folderNameOf(name))
    await mkdir(folder, { recursive: true, mode: 0o700 }).catch((cause: Error) => {
      throw new TransferFailed(`${folder} cannot be created: ${cause.message}`, { cause })
    })
    return folder
  }
  await copyAll(
    inventory,
    async (device, options) => device.download(remote, await placeFor(device), options),
    flags,
  )
}

/** Escapes a device's name into a distinct folder name that cannot leave its parent folder on any system. */
function folderNameOf(device: string): string {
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
  const { protocol, checksum } = flags
  const bar = new ProgressBar([...inventory].length)
  await workOn(
    inventory,
    async (device, { name }, signal) => {
      const options: TransferOptions = {
        signal,
        checksum,
        ...(protocol && { protocol }),
        progress: (now) => bar.set(name, now),
      }
      return copy(device, options).finally(() => bar.end(name))
    },
    resultOf,
    { ...flags, detail: () => bar.text },
  )
}

function resultOf({ device, value, error }: Outcome<Transferred>): Result {
  if (error) return failed(device, error)
  const { bytes, protocol, checksum } = value
  const text = `${bytes} bytes copied by ${protocol.toUpperCase()}, ${checksum === null ? 'size verified' : `verified by ${checksum}`}`
  return { device, text, rows: null, failure: null, json: { device, ok: true, ...value } }
}
