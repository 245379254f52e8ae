import { Command, Option, type ParseOptionsResult } from 'commander'
import type { ExecCommand } from './exec.ts'
import { UsageError } from './problems.ts'

/** What {@link addExecOption} and {@link SocketCommand} parse. */
export interface ExecOptions {
  /** True if `--exec` has no value of its own. */
  exec?: string | true | undefined
  /** The words after `--`. */
  execWords?: string[] | undefined
}

/** A command that keeps the words after `--exec … --` apart. Commander would take them for endpoints. */
export class SocketCommand extends Command {
  override parseOptions(args: string[]): ParseOptionsResult {
    const exec = args.findIndex((each) => each === '--exec' || each.startsWith('--exec='))
    const dashes = exec === -1 ? -1 : args.indexOf('--', exec)
    if (dashes === -1) return super.parseOptions(args)

    this.setOptionValue('execWords', args.slice(dashes + 1))
    return super.parseOptions(args.slice(0, dashes))
  }
}

/** Adds `--exec`. It excludes `--count`, which would stop the command before its success is known. */
export function addExecOption(command: Command): Command {
  return command.addOption(
    new Option(
      '--exec [command]',
      'send the output of a shell command, and mark the end only if it succeeds; ' +
        '"--exec -- PROGRAM ARG..." at the end of the line uses no shell',
    ).conflicts(['message', 'file', 'count']),
  )
}

/** Returns the command that the options name, or null. */
export function selectCommand({ exec, execWords }: ExecOptions): ExecCommand | null {
  if (exec === undefined) return null
  const [first, ...rest] = [...(exec === true ? [] : [exec]), ...(execWords ?? [])]
  if (!first?.trim())
    throw new UsageError("--exec needs a command: --exec 'COMMAND LINE', or --exec -- PROGRAM ARG...")
  return execWords ? [first, ...rest] : first
}
