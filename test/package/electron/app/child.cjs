// Runs a scenario in a worker, a utility process, a preload script or a page, and sends back its result.
// @ts-nocheck: the project does not install Electron or its types

const { run } = require('./scenarios.cjs')

if (process.type === 'renderer') {
  const { ipcRenderer } = require('electron')
  ipcRenderer.once('call', (_, call) => void run(call).then((result) => ipcRenderer.send('result', result)))
} else if (process.parentPort) {
  const port = process.parentPort
  port.once('message', ({ data }) => void run(data).then((result) => port.postMessage(result)))
} else {
  const { parentPort, workerData } = require('node:worker_threads')
  void run(workerData).then((result) => parentPort.postMessage(result))
}
