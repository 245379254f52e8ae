import { Command, Option } from 'commander'
import { addBatchOptions, addDeviceOptions } from './command-options.ts'
import type { TransferFlags } from './transfer.ts'

/** Builds the commands `upload` and `download`. */
export function createTransferCommands(): Command[] {
  return [
    addTransferOptions(new Command('upload'))
      .description('Copy a file to all devices, and verify it.')
      .argument('<local>', 'the file')
      .argument('<remote>', 'its name on the devices, or a folder')
      .option('--in-place', 'write each file of a folder under its own name, as scp does')
      .option('--no-in-place', 'rename temporary files, even if a file may lose its ACL, owner or mode')
      .action(async (local: string, remote: string, flags: TransferFlags) => {
        const { upload } = await import('./transfer.ts')
        await upload(local, remote, flags)
      }),
    addTransferOptions(new Command('download'))
      .description('Copy a file from all devices, and verify it.')
      .argument('<remote>', 'the file on the devices')
      .argument(
        '<local>',
        'a file or a folder; with several devices, a folder that gets a subfolder for each',
      )
      .action(async (remote: string, local: string, flags: TransferFlags) => {
        const { download } = await import('./transfer.ts')
        await download(remote, local, flags)
      }),
  ]
}

function addTransferOptions(command: Command): Command {
  return addBatchOptions(addDeviceOptions(command))
    .addOption(
      new Option('--protocol <name>', 'use only this protocol; by default SFTP, falling back to SCP').choices(
        ['sftp', 'scp'],
      ),
    )
    .option(
      '-r, --recursive',
      'also copy a folder; the destination is the copy, or its parent if it ends with /',
    )
    .addOption(
      new Option('--on-error <what>', 'what to do if an entry of a folder fails; stop by default').choices([
        'stop',
        'continue',
      ]),
    )
    .option('--no-checksum', 'verify only the size')
}
