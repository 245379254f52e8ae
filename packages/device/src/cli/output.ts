import { escapeUnprintable } from '../../../shared/src/terminal.ts'

/** Prints text with control characters escaped, and waits until it is flushed. */
export async function print(text: string): Promise<void> {
  const { stdout } = process
  if (text === '' || stdout.destroyed) return
  await new Promise<void>((resolve) => void stdout.write(escapeUnprintable(text), () => resolve()))
}

/** Prints an object as one line of JSON. */
export async function printJson(value: object): Promise<void> {
  await print(`${JSON.stringify(value)}\n`)
}
