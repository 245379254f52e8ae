import { Keyring } from '../session/keyring.ts'
import { Redactor } from '../session/redact.ts'
import type { Session } from '../session/session.ts'
import { type Encoding, encodingOf } from '../target/encoding.ts'
import { type Circumstances, type DeviceError, InvalidTemplate } from '../target/errors.ts'
import type { Route } from '../target/place.ts'
import { nameOf } from '../target/url.ts'
import type { Channel, Request } from '../transport/channel.ts'
import type { DeviceOptions } from './options.ts'
import { channelsOf, type TransportContext } from './transport-of.ts'

/** What all sessions and transfers of a device share: the route to it, its secrets and its encoding. */
export class Endpoint {
  readonly name: string
  readonly route: Route
  readonly redactor: Redactor = new Redactor()
  readonly #options: Required<DeviceOptions>
  readonly #encoding: Encoding
  readonly #keyring: Keyring

  constructor(route: Route, options: Required<DeviceOptions>) {
    const { name, address, encoding, secrets } = route.target
    const { user, host } = address
    this.name = name ?? nameOf(address)
    this.route = route
    this.#options = options
    this.#encoding = encodingOf(encoding)
    this.#keyring = new Keyring(secrets, user === null ? host : `${user}@${host}`, this.redactor)
  }

  /** @param reached is told each host that has let us in */
  context(reached: (hop: string) => void): TransportContext {
    const { connectTimeout, settle } = this.#options
    const { name: device, redactor } = this
    return { keyring: this.#keyring, redactor, connectTimeout, settle, device, reached }
  }

  /**
   * Makes connections beside the session, for files. Each one logs in.
   *
   * @throws UnsupportedProtocol unless the device is reached by ssh, directly or through tunnels
   */
  channels(): (request: Request) => Channel {
    const context = this.context(() => {})
    return channelsOf(this.route, context)
  }

  /** The same error of such a connection, without secrets, and with where it happened. */
  explained(error: DeviceError, delivered: boolean | 'unknown'): DeviceError {
    return Object.assign(error, {
      message: this.redactor.hideAll(error.message),
      hop: error.hop ?? this.route.target.hop,
      device: this.name,
      delivered,
    })
  }

  /** @throws InvalidTemplate if the device's encoding does not have a character of the text */
  checkEncoding(text: string): void {
    const missing = this.#encoding.missingIn(text)
    if (missing === null) return
    const message = `The encoding ${this.route.target.encoding} has no ${JSON.stringify(missing)}. Nothing was sent`
    throw new InvalidTemplate(message, this.about(null, false))
  }

  /** What an error says about where it happened. */
  about(session: Session | null, delivered: boolean | 'unknown'): Required<Omit<Circumstances, 'cause'>> {
    const { state = 'closed', screen = '' } = session ?? {}
    return { device: this.name, hop: this.route.target.hop, state, screen, delivered }
  }
}
