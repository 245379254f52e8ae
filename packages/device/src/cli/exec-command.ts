import { Command } from 'commander'
import { collectValues } from '../../../shared/src/repeated-options.ts'
import { addBatchOptions, addDeviceOptions } from './command-options.ts'
import type { ExecFlags } from './exec.ts'

/** Builds the command `exec`. */
export function createExecCommand(): Command {
  return addBatchOptions(addDeviceOptions(new Command('exec')))
    .description('Run a command on all hosts without a terminal, as ssh does.')
    .argument(
      '<command...>',
      'the command; its words are joined by spaces. If it has options, quote it or put it after --',
    )
    .option('--sudo', 'run it as root; sudo gets the enable password, or else the password')
    .option('--sudo-user <name>', 'run it through sudo as this user')
    .option('--cwd <folder>', 'run it in this folder')
    .option(
      '--env <name[=value]>',
      'set a variable; without a value, pass on the local one as a secret (can be repeated)',
      collectValues,
    )
    .option('--stdin <file>', 'the input of the command, or - for stdin; empty by default')
    .action(async (words: string[], flags: ExecFlags) => {
      const { exec } = await import('./exec.ts')
      await exec(words, flags)
    })
}
