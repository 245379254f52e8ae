// Runs the scenario that CALL names, and writes its result beside the executable.
// @ts-nocheck: the project does not install Electron or its types

const { appendFileSync, statSync, writeFileSync } = require('node:fs')
const { dirname, join } = require('node:path')
const { app } = require('electron')

const folder = dirname(process.execPath)

// A copy of the app is counted, and ends before it can start another one
appendFileSync(join(folder, 'starts'), '+')
if (statSync(join(folder, 'starts')).size > 1) process.kill(process.pid, 'SIGKILL')

function finish(result) {
  writeFileSync(join(folder, 'result.json'), JSON.stringify(result))
  app.quit()
}

// Electron would show a dialog
process.on('uncaughtException', (error) => finish({ error: error.stack }))
void app
  .whenReady()
  .then(() => require('./scenarios.cjs').run(JSON.parse(process.env.CALL)))
  .then(finish)
