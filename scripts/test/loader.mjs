// `node --import …/loader.mjs` lets a process load TypeScript at run time. Tests need the loader for dynamic
// imports, and for engines, which inherit their parent's options. Each TypeScript file is bundled separately,
// so it gets its own copies of the modules that it imports.

import { register } from 'node:module'

register('./loader-hooks.mjs', import.meta.url)
