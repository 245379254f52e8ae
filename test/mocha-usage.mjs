// `npx mocha` loads this file if it is given no other. `spec` in .mocharc.json would not do, because mocha adds
// those files to the ones on its command line.

console.error('Name a test file, as in: npx mocha test/zframe/content.test.ts')
console.error('To run the quick tests, use npm test. To list the other suites, use npm test -- --list.')
process.exit(1)
