// Runs generated scripts, and compares the nameservers with a model. `NAMES_SCRIPTS` sets the number of
// scripts for each setup.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { SEED } from '../../../../test/helpers/random.ts'
import { EtcdStore, JournalStore, MemoryStore, type Store } from '../../src/index.ts'
import { describeEtcd } from '../helpers/etcd.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import type { Setup } from './model/cluster.ts'
import { runScript } from './model/script.ts'

const SCRIPTS = Number(process.env.NAMES_SCRIPTS ?? 2)
const CONCURRENT_SCRIPTS = 24

/** Tests clusters of each size. `openStore` gets a name for the script, and the index of the nameserver. */
function testSetups(
  store: Setup['store'],
  sizes: readonly number[],
  openStore: (script: string, index: number) => Promise<Store>,
): void {
  useFixtures()
  it(`agree with it after changes and restarts (${store})`, async () => {
    const seeds = Array.from(
      { length: SCRIPTS * sizes.length },
      (_, index) => SEED + 1000 * store.length + index,
    )
    const failures: string[] = []
    const work = async (): Promise<void> => {
      for (let seed = seeds.pop(); seed !== undefined; seed = seeds.pop()) {
        const [name, size = 1] = [String(seed), sizes[seed % sizes.length]]
        await runScript(seed, { store, size, openStore: (index) => openStore(name, index) }).catch(
          (error: Error) => failures.push(`${size} nameservers. ${error.message}`),
        )
      }
    }
    await Promise.all(Array.from({ length: CONCURRENT_SCRIPTS }, work))
    assert.equal(failures.length, 0, failures.join('\n\n'))
  }).timeout(180_000 + 10_000 * SCRIPTS)
}

describe('nameservers and their model', () => {
  describe('in memory', () => testSetups('memory', [1, 2, 3], async () => new MemoryStore()))

  describe('with journals', () => {
    let folder: string | undefined
    testSetups('journal', [1, 2, 3], (script, index) => {
      folder ??= temporaryFolder()
      return JournalStore.open(join(folder, `${script}-${index}`), { slack: 10, sync: 'never' })
    })
  })

  describeEtcd('with etcd', (etcd) =>
    testSetups('etcd', [1, 2], (script) =>
      EtcdStore.open({ endpoints: etcd().endpoint, prefix: `/${script}/`, timeout: 60_000 }),
    ),
  )
})
