// Writes to a journal in a child process. Usage: `journal.ts PATH [fill]`.
// Prints each name that was stored. With `fill`, fills the disk and prints how the store behaves.
import { rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { JournalStore, StoreError } from '../../src/index.ts'
import { record } from './records.ts'

const [, , path = '', mode] = process.argv
let store = await JournalStore.open(path)
if (mode === 'fill') await fill()
else for (let each = 0; ; each++) if (await store.put(record(`name ${each}`))) console.log(`name ${each}`)

async function fill(): Promise<void> {
  const ballast = join(dirname(path), 'ballast')
  writeFileSync(ballast, Buffer.alloc(32_768))
  const kept: string[] = []
  const names = (): string => JSON.stringify(store.list().map((each) => each.service))
  try {
    for (let each = 0; ; each++) {
      await store.put(record(`name ${each}`))
      kept.push(`name ${each}`)
    }
  } catch (error) {
    console.log(`full: ${error instanceof StoreError && error.reason}`)
  }
  console.log(`nothing lost: ${kept.length > 10 && names() === JSON.stringify(kept)}`)
  rmSync(ballast)
  console.log(`room again: ${await store.put(record('another'))}`)
  const before = names()
  await store.close()
  store = await JournalStore.open(path)
  console.log(`the same again: ${names() === before && store.damaged === 0}`)
  await store.close()
}
