// Installs the four packages of this clone, as tarballs, in the project in the current directory.
//
//   node ../czmq/scripts/install.mjs [options for npm install]

import { installInProject } from './release/install.mjs'
import { runScript, thisMachine } from './setup/machine.mjs'

runScript('czmq', () => installInProject(thisMachine(), process.cwd(), process.argv.slice(2)))
