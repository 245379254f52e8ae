/**
 * Runs each line of stdin in a Jupyter kernel. The exit code is 1 if a line has failed.
 *
 *     node examples/jupyter/main.ts [PYTHON]
 */
import { createInterface } from 'node:readline'
import { Kernel } from './kernel.ts'
import type { Message } from './messages.ts'

await using kernel = new Kernel(process.argv[2] ?? 'python3')
await kernel.start()
process.on('SIGINT', () => kernel.interrupt())
process.once('SIGTERM', () => void kernel[Symbol.asyncDispose]().finally(() => process.exit(143)))

for await (const line of createInterface({ input: process.stdin, crlfDelay: Infinity })) {
  try {
    if (line === '%restart') await kernel.start()
    else for await (const message of kernel.execute(line)) print(message)
  } catch (error) {
    console.log(error instanceof Error ? error.message : error)
    process.exitCode = 1
  }
}

function print({ type, content }: Message): void {
  if (type === 'stream') process.stdout.write(String(content.text))
  if (type === 'execute_result' || type === 'display_data') console.log(toText(Object(content.data)))
  if (type === 'error') console.log(`${content.ename}: ${content.evalue}`)
  if (type === 'execute_reply' && content.status !== 'ok') process.exitCode = 1
}

/** Data without plain text, such as an image, is shown by its MIME types. */
function toText(data: Record<string, unknown>): string {
  return String(data['text/plain'] ?? `<${Object.keys(data).join(', ')}>`)
}
