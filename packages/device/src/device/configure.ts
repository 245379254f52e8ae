import type { Configuration } from '../config/configuration.ts'
import { InvalidDriver } from '../target/errors.ts'
import { Change } from './change.ts'
import { configurationOf, linesToSend } from './configuration-lines.ts'
import type { Connection } from './connection.ts'
import { type CommandOptions, type ConfigureOptions, checkNumber } from './options.ts'
import type { Reply } from './reply.ts'

const ON_ERROR: readonly unknown[] = ['stop', 'continue', 'discard', undefined]

/**
 * Sends lines in the mode `config`, commits them if the device has a candidate, and returns to the mode before.
 *
 * @throws InvalidTemplate or InvalidDriver before anything is sent
 */
export async function configure(
  connection: Connection,
  text: string | readonly string[],
  options: ConfigureOptions,
): Promise<Reply[]> {
  const configuration = await configurationOf(connection, options.signal)
  checkOptions(connection.name, configuration, options)
  const lines = linesToSend(text, configuration)
  for (const line of lines) connection.endpoint.checkEncoding(line)
  const change = new Change(connection, configuration, options)
  await change.apply(lines)
  if (options.save) await change.save()
  return change.replies
}

/** Keeps the running configuration for the next start. */
export async function save(connection: Connection, options: CommandOptions): Promise<void> {
  const configuration = await configurationOf(connection, options.signal)
  checkOptions(connection.name, configuration, { save: true })
  await new Change(connection, configuration, options).save()
}

function checkOptions(name: string, configuration: Configuration, options: ConfigureOptions): void {
  const { onError, confirm } = options
  if (!ON_ERROR.includes(onError))
    throw new TypeError(`onError is ${String(onError)}, not 'stop', 'continue' or 'discard'`)
  if (confirm !== undefined) checkNumber('confirm', confirm)
  if (confirm !== undefined && !Number.isInteger(confirm))
    throw new RangeError(`confirm is ${confirm}, not a whole number of minutes`)
  const missing = [
    confirm !== undefined && configuration.confirm === undefined && 'confirm',
    onError === 'discard' && configuration.discard === undefined && 'discard',
    options.save &&
      (configuration.save ?? configuration.commit ?? configuration.autosave) === undefined &&
      'save',
  ].find(Boolean)
  if (missing)
    throw new InvalidDriver(
      `The driver of ${name} has no command to ${missing} a configuration, so no line was sent. Leave the option out`,
    )
  if (confirm !== undefined && options.save && configuration.save !== undefined)
    throw new TypeError(
      'A configuration that is saved before it is confirmed would return at the next start. Save it with configure([], { save: true })',
    )
}
