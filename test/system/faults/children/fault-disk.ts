/**
 * Fills a small disk, and tries to save everything that can be saved. Prints as JSON the errors, the folder's
 * content afterwards, and what could be saved once there was space again.
 */
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate, CertificateStore, zcert, zconfig, zframe, zmsg } from '../../../../src/index.ts'

const [, , folder = ''] = process.argv
const FILLER = join(folder, 'filler')
const long = 'x'.repeat(12_000)

function at(name: string): string {
  return join(folder, name)
}

function fill(): void {
  writeFileSync(FILLER, '')
  for (const size of [4096, 1]) {
    try {
      for (;;) appendFileSync(FILLER, Buffer.alloc(size))
    } catch (error) {
      if ((error as { code?: string }).code !== 'ENOSPC') throw error
    }
  }
}

/** Returns the text of each file except the filler. */
function content(): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, withFileTypes: true })
  const files = names.filter((each) => each.isFile() && each.name !== 'filler')
  return Object.fromEntries(
    files.map(({ parentPath, name }) => [
      join(parentPath, name),
      readFileSync(join(parentPath, name), 'latin1'),
    ]),
  )
}

function message(): ReturnType<typeof zmsg.new> {
  const made = zmsg.new()
  zmsg.addstr(made, long)
  return made
}

function config(items: number): ReturnType<typeof zconfig.new> {
  const root = zconfig.new('root')
  for (let index = 0; index < items; index++) zconfig.put(root, `item${index}`, 'value'.repeat(50))
  return root
}

const store = new CertificateStore(folder)
const first = Certificate.generate({ metadata: { name: 'first' } })
const second = Certificate.generate({ metadata: { name: 'second', more: long.slice(0, 400) } })
const third = Certificate.generate()
const inC = zcert.new()
zcert.setMeta(inC, 'name', long.slice(0, 500))

/** Each step writes more than the existing file holds. */
const steps: Record<string, () => unknown> = {
  'Certificate.save': () => second.save(at('certificate')),
  'Certificate.save of a new file': () => second.save(at('new')),
  'CertificateStore.add': () => store.add(third),
  'zcert.save': () => zcert.save(inC, at('zcert')),
  'zcert.savePublic': () => zcert.savePublic(inC, at('zcert-public')),
  'zcert.saveSecret': () => zcert.saveSecret(inC, at('zcert-secret')),
}
/** As in C, these steps write in place, so the file's previous content is lost. */
const inPlace: Record<string, () => unknown> = {
  'zconfig.save': () => zconfig.save(config(40), at('config')),
  'zmsg.save': () => {
    const made = message()
    try {
      zmsg.save(made, at('message'))
    } finally {
      made.destroy()
    }
  },
}

async function codesOf(what: Record<string, () => unknown>): Promise<Record<string, string>> {
  const codes: Record<string, string> = {}
  for (const [name, step] of Object.entries(what)) {
    try {
      await step()
      codes[name] = 'saved'
    } catch (error) {
      codes[name] = (error as { code?: string }).code ?? String(error)
    }
  }
  return codes
}

await first.save(at('certificate'))
zconfig.save(config(1), at('config'))
fill()
const before = content()
const codes = await codesOf(steps)
const after = content()
const lost = await codesOf(inPlace)
rmSync(FILLER)
const again = await codesOf({ ...steps, ...inPlace })
const loaded = zmsg.load(at('message'))
const frame = zmsg.first(loaded)
const whole = [
  (await Certificate.load(at('certificate'))).metadata.get('name') === 'second',
  frame !== null && zframe.size(frame) === long.length,
]
loaded.destroy()
process.stdout.write(
  `${JSON.stringify({ codes, lost, again, whole, same: JSON.stringify(before) === JSON.stringify(after) })}\n`,
)
