import { defineConfig, type UserConfig } from 'vite'

/** The configuration for each value of `--mode`. */
const settings: Record<string, UserConfig> = {
  bundle: { ssr: { noExternal: true } },
  library: {
    build: {
      lib: { entry: '../main.ts', formats: ['es', 'cjs'], fileName: 'main' },
      rolldownOptions: { external: ['czmq'] },
    },
  },
}

export default defineConfig(({ mode }) => settings[mode] ?? {})
