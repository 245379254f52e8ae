// Makes one file of the program of Node engines: `node scripts/compile/engine-runtime.mjs FOLDER`. Engines begin a fifth earlier by it:
// Node takes a while for each module that it loads, and more for ES modules.

import { join } from 'node:path'
import { build } from 'esbuild'

const folder = process.argv[2] ?? 'packages/engine/dist'

await build({
  entryPoints: ['./packages/engine/src/runtime/node.ts'],
  outfile: join(folder, 'runtime/node.cjs'),
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'cjs',
  target: 'node20',
  logLevel: 'warning',
})
