import { Cancelled, DeviceError } from '../target/errors.ts'
import type { Channel } from '../transport/channel.ts'
import {
  isUnstarted,
  type Multiplexer,
  markUnstarted,
  type ProgramChannel,
} from '../transport/multiplexer.ts'
import type { SharedConnection } from '../transport/shared-connection.ts'
import { SFTP_REQUEST, SftpClient } from './sftp-client.ts'
import { BufferedChannel, type BufferedChannelOptions } from './wire.ts'

/** Runs `work` with an SFTP channel of a shared connection. */
export function withSftp<T>(
  connection: SharedConnection,
  options: BufferedChannelOptions,
  work: (client: SftpClient) => Promise<T>,
): Promise<T> {
  return connection.use(async (login) => {
    const wire = new BufferedChannel(createSftpChannel(login), options)
    const client = new SftpClient(wire)
    try {
      await wire.open()
      await client.start().catch(explainStart)
      return await work(client)
    } catch (error) {
      // Do not reuse the connection, which may be stalled or still be carrying data of the failed transfer
      if (!isUnstarted(error)) connection.discard()
      throw error
    } finally {
      await wire.close()
    }
  }, options)
}

function explainStart(error: unknown): never {
  if (!(error instanceof DeviceError) || error instanceof Cancelled) throw error
  throw markUnstarted(
    Object.assign(error, {
      message: `The device does not start SFTP, which a folder needs. ${error.message}`,
    }),
  )
}

function createSftpChannel(login: Multiplexer): Channel {
  let channel: ProgramChannel | undefined
  let errors = ''
  let written: Promise<void> | undefined
  const unsent: Uint8Array[] = []
  // Send the queued requests in one write, so that small requests share a system call and an ssh packet
  const send = () => {
    written = channel?.write(Buffer.concat(unsent.splice(0)))
  }
  return {
    isLoggedIn: true,
    get errors() {
      return errors
    },
    open: async (listener) => {
      channel = login.start(SFTP_REQUEST, {
        data: (name, bytes) => {
          if (name === 'stdout') listener.data(bytes)
          else errors = (errors + bytes).slice(-1000)
        },
        end: ({ failure }) => listener.end(failure),
      })
      written = channel.write(SFTP_REQUEST.greeting)
    },
    write: (data) => {
      if (unsent.push(typeof data === 'string' ? Buffer.from(data) : data) === 1) setImmediate(send)
    },
    flushed: () => new Promise(setImmediate).then(() => written),
    pause: (isPaused) => channel?.pause(isPaused),
    close: async () => channel?.close(),
    keepProcessAlive: () => {},
  }
}
