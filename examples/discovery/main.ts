/**
 * Programs on a local network find and greet each other without knowing any address. Start two or more, on
 * one machine or on several:
 *
 *   node main.ts Ada --peers 2
 *   node main.ts Bob --peers 2
 *   node main.ts Eve --peers 2
 *
 * Each node announces its TCP port with a UDP beacon. When a node discovers another, it connects a PUSH
 * socket to it and sends a greeting. The beacons of ZRE, the protocol of Zyre, work in the same way.
 *
 * Read node.ts next, then announcement.ts.
 */
import { CzmqError } from 'czmq'
import { readCommandLine, UsageError } from './command-line.ts'
import { Node } from './node.ts'

process.exitCode = await main(process.argv.slice(2))

async function main(args: string[]): Promise<number> {
  try {
    const options = readCommandLine(args)
    if (await new Node(options).run()) return 0
    console.error(`${options.name}: timed out waiting for the other nodes`)
    return 1
  } catch (error) {
    if (!(error instanceof UsageError) && !(error instanceof CzmqError)) throw error
    console.error(error.message)
    return error instanceof UsageError ? 2 : 1
  }
}
