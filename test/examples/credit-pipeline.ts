import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Forwarder } from '../helpers/forwarder.ts'
import { freePort } from '../helpers/port.ts'
import { newFolder, type Program, start } from './program.ts'

export type ServerName = 'ventilator' | 'sink'

/** The example `pipeline-credit`: its keys, its addresses, and a link in front of each server. */
export class CreditPipeline {
  readonly folder: string = newFolder()
  readonly links: Forwarder[] = []
  /** Where clients connect. */
  readonly addresses: Record<ServerName, string> = { ventilator: '', sink: '' }
  readonly #bound: Record<ServerName, string> = { ventilator: '', sink: '' }

  async prepare(...workers: string[]): Promise<void> {
    for (const name of ['ventilator', 'sink'] as const) {
      this.#bound[name] = `tcp://127.0.0.1:${await freePort('tcp')}`
      const link = new Forwarder(this.#bound[name])
      this.links.push(link)
      this.addresses[name] = await link.start()
    }
    await start('pipeline-credit/keys', this.folder, ...workers).endsWith(0)
  }

  ventilator(tasks: number, timeoutMs: number): Program {
    return start('pipeline-credit/ventilator', this.folder, tasks, timeoutMs, this.#bound.ventilator)
  }

  sink(): Program {
    return start('pipeline-credit/sink', this.folder, this.#bound.sink, this.addresses.ventilator)
  }

  worker(name: string, workMs: number): Program {
    const { ventilator, sink } = this.addresses
    return start('pipeline-credit/worker', this.folder, name, workMs, ventilator, sink)
  }

  /** The complete lines of one of the journals, in the order of their tasks. */
  journal(name: 'results' | 'acknowledged'): string[] {
    const lines = readFileSync(join(this.folder, name), 'utf8').split('\n').slice(0, -1)
    return lines.sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
  }

  /** Asserts that the results begin with those of the first `count` tasks, each once. */
  assertDone(count: number): void {
    const expected = Array.from({ length: count }, (_, index) => `${index + 1} ${(index + 1) ** 2}`)
    assert.deepEqual(this.journal('results').slice(0, count), expected)
  }

  close(): void {
    for (const each of this.links) each.close()
  }
}
