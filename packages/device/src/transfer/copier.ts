import { Cancelled, DeviceError } from '../target/errors.ts'
import type { Channel, Request } from '../transport/channel.ts'
import { quoteFileName } from './names.ts'
import { scpDownload, scpRequest, scpUpload } from './scp.ts'
import { sftpDownload } from './sftp.ts'
import { SFTP_REQUEST, SftpClient } from './sftp-client.ts'
import { sftpUpload } from './sftp-upload.ts'
import type { CopyResult, Sink, Transfer, TransferProtocol, Upload } from './types.ts'
import { BufferedChannel, type BufferedChannelOptions } from './wire.ts'

/** A file to upload or download. */
export type Job = Upload | (Omit<Upload, 'source'> & { readonly sink: Sink })

export interface CopyOptions extends BufferedChannelOptions {
  /** Creates a new, unopened connection to the device. */
  channel(request: Request): Channel
  readonly protocol: TransferProtocol | undefined
  readonly transfer: Transfer | null
}

/** Copies a file by SFTP, or by SCP if the device accepts the login but does not start SFTP. */
export async function copy(
  job: Job,
  options: CopyOptions,
): Promise<CopyResult & { protocol: TransferProtocol }> {
  const first = options.protocol === 'scp' ? null : await copyBySftp(job, options)
  if (first !== null && !(first instanceof DeviceError)) return { ...first, protocol: 'sftp' }
  return { ...(await copyByScp(job, options, first)), protocol: 'scp' }
}

/** Copies by SFTP. Resolves to an error, instead of rejecting, if SCP should be tried next. */
async function copyBySftp(job: Job, options: CopyOptions): Promise<CopyResult | DeviceError> {
  const wire = new BufferedChannel(options.channel(SFTP_REQUEST), options)
  const client = new SftpClient(wire)
  let isStarted = false
  try {
    await wire.open()
    await client.start()
    isStarted = true
    const { remote, report } = job
    return await ('source' in job ? sftpUpload(client, job) : sftpDownload(client, remote, job.sink, report))
  } catch (error) {
    if (isStarted || !wire.isLoggedIn || !(error instanceof DeviceError) || error instanceof Cancelled)
      throw error
    if (options.protocol === undefined) return error
    throw Object.assign(error, { message: `The device does not start SFTP. ${error.message}` })
  } finally {
    await wire.close()
  }
}

/**
 * Copies a file by SCP. `noSftp` is the error of the earlier SFTP attempt, or null if there was no attempt.
 */
async function copyByScp(job: Job, options: CopyOptions, noSftp: DeviceError | null): Promise<CopyResult> {
  const { remote, report } = job
  const request = scpRequest('source' in job ? 'upload' : 'download', quoteFileName(remote, options.transfer))
  const wire = new BufferedChannel(options.channel(request), options)
  try {
    await wire.open()
    return await ('source' in job ? scpUpload(wire, job) : scpDownload(wire, remote, job.sink, report))
  } catch (error) {
    if (noSftp !== null && error instanceof DeviceError && !wire.hasReceived && !(error instanceof Cancelled))
      error.message = `The device starts neither SFTP nor SCP. Enable one of them on the device. ${error.message}`
    throw error
  } finally {
    await wire.close()
  }
}
