import { accessSync, constants, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Device, device, secret } from '../../src/index.ts'
import { testFolder } from './folder.ts'

export interface LocalShell {
  readonly host: Device
  readonly home: string
  /** Returns the text of a file in the home folder. */
  read(name: string): string
}

/**
 * Runs `work` with a local shell. `files` are created as executables in the shell's home folder, which is
 * first in PATH.
 */
export async function withShell(
  shell: string,
  files: Readonly<Record<string, string>>,
  work: (local: LocalShell) => Promise<unknown>,
): Promise<void> {
  const { path: home, remove } = testFolder()
  // Without this folder, fish reads all manual pages in the background
  mkdirSync(join(home, '.local/share/fish/generated_completions'), { recursive: true })
  for (const [name, text] of Object.entries({ '.zshrc': '', ...files })) {
    writeFileSync(join(home, name), text, { mode: 0o755 })
    // Fail if the folder is mounted with noexec, because the shell would then run the real programs instead
    accessSync(join(home, name), constants.X_OK)
  }
  const host = device({
    url: `local:///usr/bin/env -i -C ${home} HOME=${home} TERM=dumb LANG=C.UTF-8 PATH=${home}:/usr/bin:/bin ${shell}`,
    driver: 'linux',
    secrets: { password: secret('of-ada'), su: secret('of-root') },
  })
  try {
    host.record(join(home, 'transcript'))
    await host.open()
    await work({ host, home, read: (name) => readFileSync(join(home, name), 'utf8') })
  } finally {
    await host.close()
    remove()
  }
}
