import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { platform } from '../../common/platform.ts'

/** The architecture names in the file name of musl's loader, for the platforms that have a package. */
const MUSL_ARCHITECTURES: Partial<Record<NodeJS.Architecture, string>> = { arm64: 'aarch64', x64: 'x86_64' }

/**
 * Whether this process uses musl instead of glibc. A system can have both, so this checks whether the process
 * has loaded musl's loader, which is also its C library. That takes 0.3 ms, whereas `process.report` takes 40
 * ms.
 */
export const isMusl: boolean = hasLoadedMusl()

function hasLoadedMusl(): boolean {
  if (!platform.isLinux) return false
  try {
    const loader = `/lib/ld-musl-${MUSL_ARCHITECTURES[process.arch]}.so.1`
    return (
      existsSync(loader) && readFileSync('/proc/self/maps', 'utf8').includes(` ${realpathSync(loader)}\n`)
    )
  } catch {
    return false
  }
}
