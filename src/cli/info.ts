import { library } from '../index.ts'
import { printLine } from './output.ts'
import { ownVersion } from './own-version.ts'

/** Returns the information that is available without loading libczmq. */
function surroundings() {
  return {
    czmq: ownVersion(),
    node: process.versions.node,
    platform: `${process.platform} ${process.arch}`,
  }
}

/** Describes the loaded library and addon, for bug reports. */
function facts() {
  const { path, origin, versions, capabilities, addon } = library
  return {
    libczmq: versions.czmq,
    libzmq: versions.zmq,
    library: { path, origin },
    addon: addon && { path: addon.path, origin: addon.origin },
    capabilities: Object.entries(capabilities).flatMap(([name, isThere]) => (isThere ? [name] : [])),
  }
}

/**
 * Prints versions, and the library's path and capabilities. If loading fails, prints the rest and then
 * throws.
 */
export async function info({ json }: { json?: boolean | undefined }): Promise<void> {
  const around = surroundings()
  if (!json) for (const [name, value] of Object.entries(around)) await printFact(name, value)
  try {
    const found = facts()
    await (json ? printLine(JSON.stringify({ ...around, ...found })) : printFacts(found))
  } catch (error) {
    if (json) await printLine(JSON.stringify({ ...around, library: null }))
    throw error
  }
}

async function printFacts({ libczmq, libzmq, library, addon, capabilities }: ReturnType<typeof facts>) {
  await printFact('libczmq', libczmq)
  await printFact('libzmq', libzmq)
  await printFact('library', `${library.path} (${library.origin})`)
  await printFact(
    'addon',
    addon === null ? 'none: sockets work by poll(2)' : `${addon.path} (${addon.origin})`,
  )
  await printFact('capabilities', capabilities.join(' '))
}

async function printFact(name: string, value: string): Promise<void> {
  await printLine(`${name.padEnd(14)}${value}`)
}
