// `npx mocha` loads this file if it is given no other. `spec` in .mocharc.json would not do, because mocha adds
// those files to the ones on its command line.

console.error('Name a test file, as in: npx mocha test/zframe/content.test.ts')
console.error(
  'To run the suite, use npm test for the quick tests, and npm run test:long and test:heavy for the others.',
)
process.exit(1)
