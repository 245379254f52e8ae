// Serves engines of this machine to one program elsewhere, by a stream of bytes in each direction.

import { EngineGroup } from './engine-group.ts'
import { Program } from './program.ts'

export class HostSession {
  readonly #engines = new EngineGroup({ isShared: false, most: Number.POSITIVE_INFINITY })
  readonly #program: Program

  /** @param write sends bytes to the program, in order */
  constructor(write: (pieces: Buffer[]) => void) {
    this.#program = new Program(this.#engines, write)
  }

  /** Bytes have come from the program. */
  read(piece: Buffer): void {
    this.#program.read(piece)
  }

  /** Ends all engines: the program is gone. */
  async close(): Promise<void> {
    await this.#engines.close()
  }
}
