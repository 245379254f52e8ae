/** The ways to copy a file over ssh. */
export type TransferProtocol = 'sftp' | 'scp'

/** How far a transfer is. */
export interface TransferProgress {
  /** Copied so far. */
  readonly bytes: number
  /** The size of the file. */
  readonly total: number
}

/** Options of `upload` and `download`. */
export interface TransferOptions {
  /** Called at the start, at the end, and at most ten times a second between them. If it throws, the transfer fails with that error. */
  progress?: (progress: TransferProgress) => void
  /** Use only this protocol. By default it is SFTP, or SCP if the device has no SFTP. */
  protocol?: TransferProtocol
  /** `false`: do not ask the device for a checksum, even if its driver has a command for it. */
  checksum?: boolean
  /** The longest silence in ms. `AbortSignal.timeout()` limits the whole. */
  timeout?: number
  signal?: AbortSignal
}

/** A file that was copied. */
export interface Transferred {
  /** Its path on this machine. */
  readonly local: string
  /** Its path on the device. */
  readonly remote: string
  /** Its size, which was verified. */
  readonly bytes: number
  readonly protocol: TransferProtocol
  /** The checksum that both sides have computed, such as `md5:…`, or null if none was compared. */
  readonly checksum: string | null
}

/** How the files of a kind of device are named and verified. */
export interface Transfer {
  /** A command that prints a checksum in hexadecimal. `%f` is the file as it was named; `%p` is its absolute path, if SFTP has told that. */
  checksum?: {
    readonly command: string
    /** The same for the first `%n` bytes, for a file that has grown since it was copied. */
    readonly prefix?: string
    readonly algorithm: 'md5' | 'sha1' | 'sha256' | 'sha512'
  }
  /** Commands are read by a shell, so any name can be quoted. Otherwise a name in a command may have only letters, digits and `_@+=:,./-`. */
  shell?: boolean
}

/** A file to upload, which may be on another machine. */
export interface Source {
  /** Without its folder. */
  readonly name: string
  readonly size: number
  /** Its permissions. */
  readonly mode: number
  /** Resolves to exactly these bytes. */
  read(position: number, length: number): Promise<Uint8Array>
}

/** Takes the next pieces of a download. */
export type Sink = (pieces: readonly Uint8Array[]) => Promise<void>

/** What a protocol reports while it copies. */
export type Report = (bytes: number, total: number) => void

/** What a protocol has copied. */
export interface Copied {
  readonly bytes: number
  /** Where the file is: by the name that was given, and by its absolute path if that is known. With SCP, there are two possibilities. */
  readonly places: readonly { readonly name: string; readonly path: string }[]
}
