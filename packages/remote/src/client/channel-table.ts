import { randomUUID } from 'node:crypto'
import { Certificate, type Identity } from 'czmq'
import type { NameRecord } from '../services/nameserver-api.ts'
import { splitKey } from '../transport/curve.ts'
import { resolveHeartbeat } from '../transport/heartbeat.ts'
import { canReach, createOutOfReachError } from '../transport/network-scope.ts'
import { findResponsiveChannel, selectUsableAddresses } from './address-selection.ts'
import { Channel } from './channel.ts'
import type { ChannelOptions } from './channel-options.ts'
import type { ContextOptions } from './context-options.ts'

/**
 * The number of channels at which idle ones are removed. Without a limit, peers could fill the table by
 * sending ever new addresses.
 */
const MAX_IDLE_CHANNELS = 1000

/** The parts of a context that a {@link ChannelTable} uses. */
interface ChannelTableOwner extends Pick<ChannelOptions, 'token' | 'introductions' | 'outbox'> {
  /** Throws if the context is closed. */
  checkOpen(): void
}

const channelId = (endpoint: string, key: string | undefined): string => `${endpoint}#${key ?? ''}`

/** The channels of a context: one for each address and key. */
export class ChannelTable {
  readonly #options: ContextOptions
  readonly #owner: ChannelTableOwner
  readonly #channels = new Map<string, Channel>()
  #certificate: Identity | undefined

  constructor(options: ContextOptions, owner: ChannelTableOwner) {
    this.#options = options
    this.#owner = owner
  }

  [Symbol.iterator](): IterableIterator<Channel> {
    return this.#channels.values()
  }

  /**
   * Returns the channel to an endpoint, and creates it if necessary. Throws `AccessDenied` if the endpoint is
   * out of the context's reach.
   */
  get(endpoint: string, key: string | undefined): Channel {
    return this.#channels.get(channelId(endpoint, key)) ?? this.#create(endpoint, key)
  }

  /** Resolves to the channel of the record's first address that responds. */
  getForRecord({ address, key, boot }: NameRecord): Promise<Channel | undefined> {
    const { reach = 'process' } = this.#options
    const reachable = address.filter((each) => canReach(reach, each))
    const channels = selectUsableAddresses(reachable.length > 0 ? reachable : address).map((each) =>
      this.get(each, key ?? undefined),
    )
    for (const each of channels) each.noteDaemon(boot)
    return findResponsiveChannel(channels)
  }

  /** Whether connecting to an address has failed. */
  isFailing(address: string): boolean {
    const { endpoint, key } = splitKey(address)
    return this.#channels.get(channelId(endpoint, key))?.isFailing === true
  }

  /**
   * Returns the client's certificate for a daemon with this key. A daemon resumes a session only for the
   * client key that began it, so a generated key pair lasts as long as the context.
   */
  certificateFor(key: string | undefined): Identity | undefined {
    if (key !== undefined) this.#certificate ??= this.#options.certificate ?? Certificate.generate()
    return this.#certificate
  }

  /** Closes all channels. */
  close(): void {
    for (const each of this) each.close()
    this.#channels.clear()
  }

  #create(endpoint: string, key: string | undefined): Channel {
    const { context, heartbeat, spin, handshake, lost, connectTimeout = 5000 } = this.#options
    const { patience = 1000, linger = 30_000, reach = 'process' } = this.#options
    // A peer may have named the nameserver that returned this address, so the address needs the same check as
    // one from the peer itself
    if (!canReach(reach, endpoint)) throw createOutOfReachError(endpoint)
    const id = channelId(endpoint, key)
    const channel = new Channel({
      endpoint,
      key,
      certificate: this.certificateFor(key),
      context,
      heartbeat: resolveHeartbeat(heartbeat),
      peerInterval: this.#options.peerInterval,
      pythonTypes: this.#options.pythonTypes,
      spin,
      connectTimeout,
      patience,
      linger,
      reach,
      token: this.#owner.token,
      introductions: this.#owner.introductions,
      outbox: this.#owner.outbox,
      handshake,
      onOpening: (channel) => this.#restore(id, channel),
      onLost: () => lost?.(endpoint),
    })
    if (this.#channels.size >= MAX_IDLE_CHANNELS) this.#forgetIdle()
    this.#channels.set(id, channel)
    return channel
  }

  #forgetIdle(): void {
    for (const [id, each] of this.#channels) if (each.isIdle && !each.isDraining) this.#channels.delete(id)
  }

  /** Adds a channel again if it was removed as idle, but a proxy still uses it. */
  #restore(id: string, channel: Channel): void {
    this.#owner.checkOpen()
    const known = this.#channels.get(id)
    if (known !== channel) this.#channels.set(known ? `${id} ${randomUUID()}` : id, channel)
  }
}
