// `node scripts/prebuild/fork.mjs edit | export | rebase | check [PATCH...] | test [PROGRAM...]`
//
// Edits the patches of libzmq and libczmq as git commits, checks them, and runs libzmq's own tests.
// packages/native/patches/README.md has the steps.

import { runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { checkPatches } from './fork/check.mjs'
import { editPatches, exportPatches, rebasePatches } from './fork/series.mjs'
import { runUpstreamTests } from './fork/upstream-tests.mjs'

const COMMANDS = new Map([
  ['edit', editPatches],
  ['export', exportPatches],
  ['rebase', rebasePatches],
  ['check', checkPatches],
  ['test', runUpstreamTests],
])

runScript('fork', () => {
  const [name = '', ...args] = process.argv.slice(2)
  const command = COMMANDS.get(name)
  if (!command)
    throw new SetupError('usage: fork.mjs edit | export | rebase | check [PATCH...] | test [PROGRAM...]')
  command(thisMachine(), args)
})
