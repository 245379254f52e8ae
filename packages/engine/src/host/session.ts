// Serves this machine's engines to a single remote program, with one byte stream in each direction.

import { EngineGroup } from './engine-group.ts'
import { Program } from './program.ts'

export class HostSession {
  readonly #engines = new EngineGroup({ isShared: false, most: Number.POSITIVE_INFINITY })
  readonly #program: Program

  /** @param write sends bytes to the program, in order */
  constructor(write: (pieces: Buffer[]) => void) {
    this.#program = new Program(this.#engines, write)
  }

  /** Handles a chunk of bytes from the program. */
  read(piece: Buffer): void {
    this.#program.read(piece)
  }

  /** Stops all engines after the program has disconnected. */
  async close(): Promise<void> {
    await this.#engines.close()
  }
}
