const options = { transpileOnly: true, configFile: `${__dirname}/tsconfig.json` }

module.exports = {
  target: 'node',
  mode: 'production',
  entry: '../main.ts',
  resolve: { extensions: ['.ts', '.js'] },
  module: { rules: [{ test: /\.ts$/, loader: 'ts-loader', options }] },
}
