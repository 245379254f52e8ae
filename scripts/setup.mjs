// Makes a clone ready to use: `node scripts/setup.mjs start|test|benchmark|build|install`.
// This script has no dependencies, because it installs them.

import { thisMachine } from './setup/machine.mjs'
import { setUp } from './setup/main.mjs'

// czmq is linked into its own node_modules, and some versions of npm run `prepare` of a linked package
// despite --ignore-scripts. That nested run would wait for the lock held by the setup that started npm.
if (process.env.CZMQ_SETUP !== 'running') process.exitCode = setUp(process.argv[2], thisMachine())
