// `node scripts/prebuild/fork.mjs edit | export | rebase`
//
// Edits the patches of libzmq and libczmq as git commits. packages/native/patches/README.md has the steps.

import { runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { editPatches, exportPatches, rebasePatches } from './fork/series.mjs'

const COMMANDS = new Map([
  ['edit', editPatches],
  ['export', exportPatches],
  ['rebase', rebasePatches],
])

runScript('fork', () => {
  const command = COMMANDS.get(process.argv.slice(2).join(' '))
  if (!command) throw new SetupError(`usage: fork.mjs ${[...COMMANDS.keys()].join(' | ')}`)
  command(thisMachine())
})
