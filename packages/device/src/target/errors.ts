/** What is known about a failure besides its message. */
export interface Circumstances {
  /** The device's name: its host, and the port if the URL has one. */
  device?: string
  /** The host at which it happened, as `user@host:port`. */
  hop?: string | null
  /** What the session was doing: `connecting`, `login`, `learning`, `closed`, or a mode of the driver. */
  state?: string
  /** At most the last 20 lines on the screen, without secrets. */
  screen?: string
  /** `false`: the command was not sent. `'unknown'`: it was sent, and nobody knows how far it got. */
  delivered?: boolean | 'unknown'
  cause?: unknown
}

/** The class of all errors of this package. */
export class DeviceError extends Error {
  /** The device's name: its host, and the port if the URL has one. Empty if it is not known. */
  readonly device: string
  /** The host at which it happened, as `user@host:port`. */
  readonly hop: string | null
  /** What the session was doing: `connecting`, `login`, `learning`, `closed`, or a mode of the driver. */
  readonly state: string
  /** At most the last 20 lines on the screen, without secrets. */
  readonly screen: string
  /** `false`: the command was not sent. `'unknown'`: it was sent, and nobody knows how far it got. */
  readonly delivered: boolean | 'unknown'

  constructor(message: string, about: Circumstances = {}) {
    super(message, about.cause === undefined ? undefined : { cause: about.cause })
    this.name = new.target.name
    this.device = about.device ?? ''
    this.hop = about.hop ?? null
    this.state = about.state ?? 'closed'
    this.screen = about.screen ?? ''
    this.delivered = about.delivered ?? false
  }
}

/** A target that is not a URL of a device. */
export class InvalidUrl extends DeviceError {}
/** A URL with a protocol that this package does not speak. */
export class UnsupportedProtocol extends DeviceError {}
/** There is no driver of this name. */
export class DriverNotFound extends DeviceError {}
/** A driver with a mistake; the message names the field. */
export class InvalidDriver extends DeviceError {}
/** An inventory that cannot be used; the message names the file and the line. */
export class InvalidInventory extends DeviceError {}
/** A template, or a value for one, that cannot be used. */
export class InvalidTemplate extends DeviceError {}
/** A transcript cannot be written or read, or does not have what was typed. */
export class TranscriptFailed extends DeviceError {}
/** A password or another secret was asked for, and none was given. */
export class SecretMissing extends DeviceError {}
/** The host is reachable, but nothing listens on the port. */
export class ConnectionRefused extends DeviceError {}
/** The host name could not be resolved. */
export class HostNotFound extends DeviceError {}
/** The host does not respond, or there is no route to it. */
export class Unreachable extends DeviceError {}
/** Client and server have no key exchange, cipher or kind of key in common. */
export class NegotiationFailed extends DeviceError {}
/** A password, key or code was wrong. */
export class AuthenticationFailed extends DeviceError {}
/** The login succeeded, but no prompt could be learned. */
export class PromptNotFound extends DeviceError {}
/** Nothing was received for too long; `screen` shows what the device may be waiting for. */
export class Timeout extends DeviceError {}
/** The session ended by itself. */
export class ConnectionLost extends DeviceError {}
/** The driver has no way to the mode. */
export class ModeUnreachable extends DeviceError {}
/** No trial commit waits to be confirmed: there was none, or the device has rolled it back. */
export class NothingToConfirm extends DeviceError {}
/** A command printed more than `maxOutput`. */
export class OutputTooLarge extends DeviceError {}
/** A file could not be copied, or the copy could not be verified. */
export class TransferFailed extends DeviceError {}
/** The signal of the call was aborted. */
export class Cancelled extends DeviceError {}

/** The host's key is unknown, is another one than expected, or has changed. */
export class HostKeyRefused extends DeviceError {
  /** The host had another key before. */
  readonly changed: boolean

  constructor(message: string, about: Circumstances & { changed: boolean }) {
    super(message, about)
    this.changed = about.changed
  }
}
