/** The context of a failure. */
export interface Circumstances {
  /** The device's name; its host by default. */
  device?: string
  /** The host at which the failure occurred, as `user@host:port`. */
  hop?: string | null
  /** The state of the session: `connecting`, `login`, `learning`, `closed`, or a mode of the driver. */
  state?: string
  /** At most the last 20 lines on the screen, without secrets. */
  screen?: string
  /**
   * `false` if the command was not sent, `true` if the device replied to it, and `'unknown'` if it was sent
   * but its effect is unknown.
   */
  delivered?: boolean | 'unknown'
  cause?: unknown
}

/** The base class of this package's errors. */
export class DeviceError extends Error {
  /** The device's name, which is its host by default. Empty if it is not known. */
  readonly device: string
  /** The host at which the failure occurred, as `user@host:port`. */
  readonly hop: string | null
  /** The state of the session: `connecting`, `login`, `learning`, `closed`, or a mode of the driver. */
  readonly state: string
  /** At most the last 20 lines on the screen, without secrets. */
  readonly screen: string
  /**
   * `false` if the command was not sent, `true` if the device replied to it, and `'unknown'` if it was sent
   * but its effect is unknown.
   */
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

/** A target is not a valid device URL. */
export class InvalidUrl extends DeviceError {}
/** A URL has a protocol that this package does not support. */
export class UnsupportedProtocol extends DeviceError {}
/** No driver has the given name. */
export class DriverNotFound extends DeviceError {}
/** A driver is invalid; the message names the field. */
export class InvalidDriver extends DeviceError {}
/** An inventory is invalid; the message names the file and the line. */
export class InvalidInventory extends DeviceError {}
/** A template, or a value for it, is invalid. */
export class InvalidTemplate extends DeviceError {}
/** A transcript cannot be written or read, or does not contain the typed command. */
export class TranscriptFailed extends DeviceError {}
/** The device asked for a password or another secret that was not given. */
export class SecretMissing extends DeviceError {}
/** The host is reachable, but nothing listens on the port. */
export class ConnectionRefused extends DeviceError {}
/** The host name could not be resolved. */
export class HostNotFound extends DeviceError {}
/** The host does not respond, or there is no route to it. */
export class Unreachable extends DeviceError {}
/** The client and server have no key exchange, cipher or key type in common. */
export class NegotiationFailed extends DeviceError {}
/** A password, key or code was wrong. */
export class AuthenticationFailed extends DeviceError {}
/** The login succeeded, but no prompt could be learned. */
export class PromptNotFound extends DeviceError {}
/** Nothing was received for too long; `screen` shows what the device may be waiting for. */
export class Timeout extends DeviceError {}
/** The session ended unexpectedly. */
export class ConnectionLost extends DeviceError {}
/** The driver has no path to the requested mode. */
export class ModeUnreachable extends DeviceError {}
/** No trial commit is pending: none was made, or the device has rolled it back. */
export class NothingToConfirm extends DeviceError {}
/** A command printed more than `maxOutput`. */
export class OutputTooLarge extends DeviceError {}
/** A file could not be copied, or the copy could not be verified. */
export class TransferFailed extends DeviceError {}
/** The call's signal was aborted. */
export class Cancelled extends DeviceError {}

/** The host key is unknown, differs from the expected key, or has changed. */
export class HostKeyRefused extends DeviceError {
  /** Whether the host had a different key before. */
  readonly changed: boolean

  constructor(message: string, about: Circumstances & { changed: boolean }) {
    super(message, about)
    this.changed = about.changed
  }
}
