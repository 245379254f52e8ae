import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { platform } from '../../common/platform.ts'

/** As musl's loader names the processors that there are packages for. */
const PROCESSORS: Partial<Record<NodeJS.Architecture, string>> = { arm64: 'aarch64', x64: 'x86_64' }

/**
 * Whether this process uses musl instead of glibc. A system can have both, so this looks at the files that the process has loaded: musl's
 * loader is also its C library. `process.report` would tell it, too, but takes 40 ms, and this 0.3.
 */
export const isMusl: boolean = hasLoadedMusl()

function hasLoadedMusl(): boolean {
  if (!platform.isLinux) return false
  try {
    const loader = `/lib/ld-musl-${PROCESSORS[process.arch]}.so.1`
    return (
      existsSync(loader) && readFileSync('/proc/self/maps', 'utf8').includes(` ${realpathSync(loader)}\n`)
    )
  } catch {
    return false
  }
}
