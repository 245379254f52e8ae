import { DeviceError } from '../target/errors.ts'
import { fromFile, toFile } from '../transfer/local-files.ts'
import { checkName } from '../transfer/names.ts'
import type { TransferOptions, Transferred } from '../transfer/types.ts'
import { checkOptions } from './options.ts'
import type { End } from './transfer.ts'

/** What a device does with files. */
export interface Files {
  /**
   * Copies a file to the device, by SFTP or else by SCP. Its size is verified, and its checksum if the driver has a command for that.
   *
   * @param remote a file, or a folder for a file of the same name; never a pattern
   * @throws TransferFailed if a file cannot be read or written, or the copy differs. A part of it may be left on the device
   * @throws UnsupportedProtocol unless the device is reached by ssh, directly or through tunnels
   */
  upload(local: string, remote: string, options?: TransferOptions): Promise<Transferred>
  /**
   * Copies a file from the device, as `upload` does. If that fails, the local file stays as it was.
   *
   * @param local a file, or a folder for a file of the same name
   */
  download(remote: string, local: string, options?: TransferOptions): Promise<Transferred>
}

/** Copies between the device and an end that is open already. */
export type Copier = (
  end: End,
  remote: string,
  options: TransferOptions,
) => Promise<Omit<Transferred, 'local'>>

/** Not a member of devices, because only agents need it. */
const copiers = new WeakMap<object, Copier>()

/** Lets {@link copierOf} find how a device copies files. */
export function withCopier<Device extends object>(device: Device, copier: Copier): Device {
  copiers.set(device, copier)
  return device
}

/** How a device copies the files of an agent's client, which are not on this machine. */
export function copierOf(device: object): Copier {
  const copier = copiers.get(device)
  if (copier === undefined) throw new TypeError('This object was not created by device()')
  return copier
}

/**
 * `upload` and `download` for the files of this machine.
 *
 * @param inTurn runs a transfer when the calls before it have ended
 */
export function filesOf(
  device: string,
  copier: Copier,
  inTurn: <T>(work: () => Promise<T>) => Promise<T>,
): Files {
  const run = async (
    local: string,
    remote: string,
    options: TransferOptions,
    work: () => Promise<Transferred>,
  ) => {
    checkName('local', local)
    checkTransfer(remote, options)
    return inTurn(work).catch((error: unknown) => {
      throw error instanceof DeviceError ? Object.assign(error, { device }) : error
    })
  }
  return {
    upload: (local, remote, options = {}) =>
      run(local, remote, options, async () => ({
        local,
        ...(await fromFile(local, (source) => copier({ source }, remote, options))),
      })),
    download: (remote, local, options = {}) =>
      run(local, remote, options, () => toFile(local, remote, (sink) => copier({ sink }, remote, options))),
  }
}

/** Checks what a caller has given, before anything is opened. */
export function checkTransfer(remote: string, options: TransferOptions): void {
  const { protocol, progress } = options
  checkName('remote', remote)
  checkOptions('a transfer', options)
  if (!['sftp', 'scp', undefined].includes(protocol))
    throw new TypeError(`protocol is ${String(protocol)}, not 'sftp' or 'scp'`)
  if (progress !== undefined && typeof progress !== 'function')
    throw new TypeError(`progress is ${typeof progress}, not a function`)
}
