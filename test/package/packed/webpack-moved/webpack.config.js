const base = require('../webpack/webpack.config.js')

const commonJs = {
  ...base,
  resolve: { ...base.resolve, alias: { czmq$: `${__dirname}/copy/dist/index.js` } },
  optimization: { minimize: false },
}
const esModule = {
  ...commonJs,
  experiments: { outputModule: true },
  output: { module: true, chunkFormat: 'module' },
}

module.exports = [commonJs, esModule]
