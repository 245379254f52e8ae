// Makes a clone ready to use: `node scripts/setup.mjs start|test|benchmark|build|install`.
// This script has no dependencies, because it installs them.

import { thisMachine } from './setup/machine.mjs'
import { setUp } from './setup/main.mjs'

// Do nothing if this run was started by setup's own `npm ci`. czmq is linked into its own node_modules, and
// some versions of npm run `prepare` of a linked package despite --ignore-scripts. The nested run would wait
// for the lock that the outer run holds.
if (process.env.CZMQ_SETUP !== 'running') process.exitCode = setUp(process.argv[2], thisMachine())
