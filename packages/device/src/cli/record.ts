import { createInterface } from 'node:readline'
import type { Device } from '../device/device.ts'
import type { CommandOptions } from '../device/options.ts'
import { toDeviceError } from '../inventory/run.ts'
import { ConnectionLost, type DeviceError } from '../target/errors.ts'
import { type DeviceFlags, loadInventory } from './devices.ts'
import {
  interruptBy,
  interruption,
  markFailure,
  printDiagnostic,
  requireOutput,
  UsageError,
} from './ending.ts'
import { print } from './output.ts'
import { toReplyResult } from './result.ts'
import { formatFailures } from './summary.ts'

type Answers = CommandOptions['answers']

export interface AnswerFlags {
  answer?: [question: RegExp, answer: string][]
}

/** `record`: runs the commands from stdin, and writes a transcript of the session. */
export async function record(file: string, flags: DeviceFlags & AnswerFlags): Promise<void> {
  const inventory = await loadInventory(flags)
  const [entry, ...others] = inventory
  if (entry === undefined || others.length > 0)
    throw new UsageError(
      `${others.length + 1} devices match, but only one can be recorded. Use --filter name=…`,
    )
  const device = inventory.get(entry.name)
  requireOutput()
  device.record(file)
  try {
    await device.open()
    await runLines(device, flags.answer)
  } finally {
    await device.close()
  }
}

async function runLines(device: Device, answers: Answers): Promise<void> {
  const { stdin: input, stderr: output } = process
  const isTyped = input.isTTY === true
  const lines = createInterface({
    input,
    output,
    crlfDelay: Infinity,
    terminal: isTyped,
    prompt: `${device.name}> `,
  })
  // In raw mode, Ctrl-C arrives as a key instead of a signal
  lines.on('SIGINT', () => interruptBy('SIGINT'))
  interruption.addEventListener('abort', () => lines.close())
  if (isTyped) lines.prompt()
  for await (const line of lines) {
    const error = line.trim() === '' ? undefined : await runLine(device, line, answers)
    // The device may have closed the session, for example after "exit", or a script may have ended its shell
    const isOver = device.mode === null || error instanceof ConnectionLost
    if (interruption.aborted || (isTyped && isOver)) break
    if (isTyped) lines.prompt()
  }
  lines.close()
}

/** Runs a command, and prints its result. Resolves to the error if the call has rejected. */
async function runLine(device: Device, command: string, answers: Answers): Promise<DeviceError | undefined> {
  const { name } = device
  const outcome = await device.run(command, { signal: interruption, ...(answers && { answers }) }).then(
    (value) => ({ device: name, value, error: undefined }),
    (cause) => ({ device: name, error: toDeviceError(cause, name) }),
  )
  if (interruption.aborted) return undefined
  const result = toReplyResult(outcome, {})
  if (result.failure === null) await print(result.text === '' ? '' : `${result.text}\n`)
  else {
    printDiagnostic(formatFailures([result]))
    markFailure()
  }
  return outcome.error
}
