// Makes a clone ready to use: `node scripts/setup.mjs start|test|benchmark|build|install`.
// Plain Node without a dependency, because it is what installs the dependencies.

import { thisMachine } from './setup/machine.mjs'
import { setUp } from './setup/main.mjs'

// Some versions of npm run `prepare` of a linked package in spite of --ignore-scripts, and czmq is linked into its own node_modules.
// That run would wait for the lock of the setup that started npm.
if (process.env.CZMQ_SETUP !== 'running') process.exitCode = setUp(process.argv[2], thisMachine())
