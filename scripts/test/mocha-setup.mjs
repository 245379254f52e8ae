// Registers loader.mjs in a mocha process after the test files are loaded. They are already compiled.
// Worker threads do not inherit the loader.

const LOADER = new URL('loader.mjs', import.meta.url).href

export async function mochaGlobalSetup() {
  await import(LOADER)
  // Engines and forked processes inherit these options
  process.execArgv.push(`--import=${LOADER}`)
}
