import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { interruptBy, UsageError } from './ending.ts'

/** Prompts for a secret on the terminal, without echo. Ctrl-C ends the command. */
export async function askSecret(name: string, alternativeOption: string): Promise<string> {
  const { stdin: input, stderr } = process
  if (!input.isTTY || !stderr.isTTY)
    throw new UsageError(`There is no terminal to ask for the ${name}. Use ${alternativeOption}.`)
  // Discards readline's echo of the typed text
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface({ input, output, terminal: true, historySize: 0 })
  // Prompt only after echo is off, because input may follow the prompt immediately
  stderr.write(`${name}: `)
  try {
    return await new Promise((resolve, reject) => {
      lines.once('line', resolve)
      lines.once('SIGINT', () => interruptBy('SIGINT'))
      lines.once('SIGINT', () => reject(new UsageError('Interrupted')))
      lines.once('close', () => reject(new UsageError(`No ${name} was typed`)))
    })
  } finally {
    lines.close()
    stderr.write('\n')
  }
}
