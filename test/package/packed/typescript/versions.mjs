// Compiles with each version of TypeScript, and runs the output of the last one.

import { spawnSync } from 'node:child_process'

const settings = ['commonjs.json', 'node16.json', 'nodenext.json', 'bundler.json']
const programs = [
  'commonjs/typescript/main.js',
  'node16/typescript/main.js',
  'node16/typescript/module.mjs',
  'nodenext/typescript/module.mjs',
  'bundler/typescript/module.mjs',
]

// Only two compilers check the packages' own declarations: the oldest, which accepts the least, and the
// newest, which is fast
compile('typescript-5.7', 'declarations.json')
for (const version of ['typescript-5.7', 'typescript-5.8', 'typescript-5.9', 'typescript', 'typescript-7'])
  compile(version, ...settings)
for (const program of programs) run(`out/${program}`)

/**
 * @param {string} version
 * @param {string[]} projects
 */
function compile(version, ...projects) {
  run(`../../node_modules/${version}/bin/tsc`, '--build', '--force', ...projects)
}

/** @param {string[]} words */
function run(...words) {
  console.log(...words)
  const { status } = spawnSync(process.execPath, words, { stdio: 'inherit' })
  if (status !== 0) process.exit(1)
}
