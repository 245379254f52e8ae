import { createRequire } from 'node:module'
import type * as Xterm from '@xterm/headless'

// An import cannot be used: Node.js offers only a default export for this package, and tsx only named exports
export const xterm: typeof Xterm = createRequire(import.meta.url)('@xterm/headless')
