import type { Msg } from '@nats-io/transport-node'
import type { Requester } from './requester.ts'

/** The number of tokens in the short form of an ack subject, which omits domain and account hash. */
const SHORT_SUBJECT_TOKENS = 9

/** A task as the consumer has delivered it. */
export class TaskMessage {
  readonly subject: string
  readonly data: Uint8Array
  /** The sequence number in the task stream. */
  readonly seq: number
  readonly deliveryCount: number
  /** A unique ID for the task. `seq` is not enough, because a recreated stream reuses its numbers. */
  readonly id: string
  readonly #ackSubject: string
  readonly #requester: Requester

  constructor({ subject, data, reply = '' }: Msg, requester: Requester) {
    // $JS.ACK.[domain.account.]stream.consumer.deliveries.sequence.consumerSequence.time.pending
    const tokens = reply.split('.')
    const [deliveries, seq, , time] = tokens.slice(tokens.length === SHORT_SUBJECT_TOKENS ? 4 : 6)
    this.subject = subject
    this.data = data
    this.seq = Number(seq)
    this.deliveryCount = Number(deliveries)
    this.id = `${seq}.${time}`
    this.#ackSubject = reply
    this.#requester = requester
  }

  /** Removes the task from the queue. */
  ack(): void {
    this.#requester.send(this.#ackSubject, ACK)
  }

  /** Returns the task to the queue. */
  nak(): void {
    this.#requester.send(this.#ackSubject, '-NAK')
  }

  /** Restarts the task's `ackWait`. */
  working(): void {
    this.#requester.send(this.#ackSubject, '+WPI')
  }
}

const ACK = Buffer.from('+ACK')
