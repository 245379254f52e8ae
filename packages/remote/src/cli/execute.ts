import { judged } from './problems.ts'
import { program } from './program.ts'
import { note, type Streams } from './streams.ts'

/** Carries out a command, and answers the exit code. Never rejects. */
export async function execute(args: readonly string[], streams: Streams): Promise<number> {
  try {
    await program(streams).parseAsync([...args], { from: 'user' })
    return 0
  } catch (error) {
    // What fails because the command was told to end is no failure
    if (streams.signal.aborted) return 0
    const { code, message } = await judged(error)
    if (message !== null) note(streams, message)
    return code
  }
}
