import type { Socket } from 'node:net'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'

/** Only a daemon's welcome contains this text. */
export const WELCOME = '"boot"'

/** A forwarder for one client, which can lose a chosen message, or break without the client noticing. */
export class UnreliableLine extends Forwarder {
  /** Chooses the chunks that are lost, together with their connection. */
  shouldLose: (chunk: Buffer) => boolean = () => false
  lossCount = 0
  #backend: Socket | undefined

  override through: Forwarder['through'] = (direction, destination) => {
    if (direction === 'toBackend') this.#backend = destination
    return mapChunks((chunk) => {
      if (!this.shouldLose(chunk)) return chunk
      this.lossCount++
      this.reset()
      return Buffer.alloc(0)
    })
  }

  /** Loses the next chunk that contains a text. */
  loseNext(text: string): void {
    const { lossCount } = this
    this.shouldLose = (chunk) => this.lossCount === lossCount && chunk.includes(text)
  }

  /** Closes only the daemon's connection. Like a frozen process, the client notices nothing until `reset`. */
  detachDaemon(): void {
    this.#backend?.destroy()
  }
}
