import type { Random } from '../../helpers/random.ts'
import { type BoxKeys, keysFrom, seal, sharedKey, unseal } from './box.ts'
import type { Peer } from './peer.ts'
import { COMMAND, commandBody, frame, greeting } from './zmtp.ts'

/** The ways in which an attacker deviates from CURVE (RFC 26). */
export interface Deviations {
  helloVersion?: Buffer
  signature?: Buffer
  vouch?: Buffer
  cookie?: Buffer
  /** The public key to claim in INITIATE instead of the client's own. */
  claims?: Buffer
}

/** The offset at which WELCOME ends, counted from the start of the server's greeting. */
const WELCOME_END = 64 + 2 + 168

/** A handcrafted CURVE client. */
export class CurvePeer {
  readonly #peer: Peer
  readonly #serverKey: Buffer
  readonly #keys: BoxKeys
  readonly #transient: BoxKeys
  readonly #random: Random
  #nonce = 0n
  #shared: Buffer = Buffer.alloc(32)

  constructor(peer: Peer, serverKey: Buffer, keys: BoxKeys, random: Random) {
    this.#peer = peer
    this.#serverKey = serverKey
    this.#keys = keys
    this.#random = random
    this.#transient = keysFrom(random.bytes(32))
  }

  /** Sends the greeting, HELLO and INITIATE. Returns whether the server replied to HELLO with WELCOME. */
  async shake(metadata: Uint8Array, deviations: Deviations = {}): Promise<boolean> {
    this.#peer.write(greeting('CURVE'))
    this.hello(deviations)
    if (!(await this.#peer.has(WELCOME_END))) return false
    return this.initiate(metadata, deviations)
  }

  hello({ helloVersion = Buffer.from([1, 0]), signature = Buffer.alloc(64) }: Deviations = {}): void {
    const nonce = this.#next()
    const key = sharedKey(this.#serverKey, this.#transient.secretKey)
    const box = seal(signature, Buffer.concat([Buffer.from('CurveZMQHELLO---'), nonce]), key)
    const body = [helloVersion, Buffer.alloc(72), this.#transient.publicKey, nonce, box]
    this.#peer.write(frame(commandBody('HELLO', Buffer.concat(body)), COMMAND))
  }

  /** Sends INITIATE. Returns whether the server's WELCOME was valid. */
  initiate(metadata: Uint8Array, { vouch, cookie, claims }: Deviations = {}): boolean {
    const welcome = this.#peer.received.subarray(WELCOME_END - 160, WELCOME_END)
    const key = sharedKey(this.#serverKey, this.#transient.secretKey)
    const opened = unseal(welcome.subarray(16), buildNonce('WELCOME-', welcome.subarray(0, 16)), key)
    if (!opened) return false
    const transient = opened.subarray(0, 32)
    this.#shared = sharedKey(transient, this.#transient.secretKey)
    const nonce = this.#next()
    const plain = Buffer.concat([claims ?? this.#keys.publicKey, vouch ?? this.#vouch(transient), metadata])
    const box = seal(plain, Buffer.concat([Buffer.from('CurveZMQINITIATE'), nonce]), this.#shared)
    const data = Buffer.concat([cookie ?? opened.subarray(32), nonce, box])
    this.#peer.write(frame(commandBody('INITIATE', data), COMMAND))
    return true
  }

  #vouch(transient: Buffer): Buffer {
    const nonce = this.#random.bytes(16)
    const plain = Buffer.concat([this.#transient.publicKey, this.#serverKey])
    const box = seal(plain, buildNonce('VOUCH---', nonce), sharedKey(transient, this.#keys.secretKey))
    return Buffer.concat([nonce, box])
  }

  /** Sends a boxed message. Bit 0 of the flags means that more frames follow, and bit 1 marks a command. */
  message(content: Uint8Array | string, flags = 0, nonce: Buffer = this.#next()): void {
    const plain = Buffer.concat([Buffer.from([flags]), Buffer.from(content as string)])
    const box = seal(plain, Buffer.concat([Buffer.from('CurveZMQMESSAGEC'), nonce]), this.#shared)
    this.#peer.write(frame(commandBody('MESSAGE', Buffer.concat([nonce, box]))))
  }

  #next(): Buffer {
    const nonce = Buffer.alloc(8)
    nonce.writeBigUInt64BE(++this.#nonce)
    return nonce
  }
}

function buildNonce(prefix: string, nonce: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(prefix), nonce])
}
