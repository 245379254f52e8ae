// `npm run pack`: creates the tarballs for publishing, in build/pack/.

import { runScript, thisMachine } from '../../setup/machine.mjs'
import { packTarballs } from './tarballs.mjs'

runScript('pack', () => {
  for (const { file, bytes, entries } of packTarballs(thisMachine()))
    console.log(`${file}  ${(bytes / 1e6).toFixed(2)} MB, ${entries.length} files`)
})
