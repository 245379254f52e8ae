// Functions that jest rewrites to measure their coverage.

exports.tasks = {
  sign: (value) => (value > 0 ? 'plus' : 'minus'),
  nameOf: async (path) => (await import('node:path')).basename(path),
}
