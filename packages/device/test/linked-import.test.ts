import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { freshFolder } from '../../../test/helpers/folder.ts'
import { assertImportFollowsLink } from '../../../test/helpers/linked-module.ts'
import { describeIf } from '../../../test/helpers/skip.ts'

const ACTIONS = {
  'the command has examined its stdout': `import { installSignalHandlers } from './cli/ending.ts'
    installSignalHandlers()`,
  'a secret was looked up in a pipe': `import { getKnownText, secret } from './target/secret.ts'
    getKnownText(secret.file('/dev/stdout'))`,
}

/** Bundles statements with the package's sources, whose functions the built package does not export. */
function bundle(contents: string): string {
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: join(import.meta.dirname, '../src') },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url)" },
  })
  return outputFiles[0]?.text ?? ''
}

describeIf('Linux or macOS', process.platform !== 'win32')(
  'an import through a link, with @czmq/device',
  () => {
    const folder = freshFolder()

    for (const [title, statements] of Object.entries(ACTIONS))
      it(`finds the real path after ${title}`, () => assertImportFollowsLink(folder(), bundle(statements)))
  },
)
