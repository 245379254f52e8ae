// Serves this machine's engines to a single remote program, with one byte stream in each direction.

import { EngineGroup } from './engine-group.ts'
import { ProgramConnection } from './program.ts'

export class HostSession {
  readonly #engines = new EngineGroup({ isShared: false, maxEngines: Number.POSITIVE_INFINITY })
  readonly #program: ProgramConnection

  /**
   * Creates a session for one program.
   *
   * @param write sends bytes to the program, in order
   */
  constructor(write: (pieces: Buffer[]) => void) {
    this.#program = new ProgramConnection(this.#engines, write)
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
