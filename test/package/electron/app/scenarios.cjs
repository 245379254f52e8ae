// What the app can do. Each scenario loads its packages itself, so that a failed import becomes its result.
// @ts-nocheck: the project does not install Electron or its types

const { once } = require('node:events')
const { join } = require('node:path')
const { pathToFileURL } = require('node:url')

const CHILD = join(__dirname, 'child.cjs')

async function exchange(sender, receiver) {
  try {
    sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
    await sender.send('hello')
    return String(await receiver.receive())
  } finally {
    sender.close()
    receiver.close()
  }
}

async function inWindow(webPreferences, load, call) {
  const { BrowserWindow, ipcMain } = require('electron')
  const window = new BrowserWindow({
    show: false,
    webPreferences: { offscreen: true, sandbox: false, spellcheck: false, ...webPreferences },
  })
  await load(window)
  window.webContents.send('call', call)
  return (await once(ipcMain, 'result'))[1]
}

async function withEngines(options, use) {
  const { Engines } = require('@czmq/engine')
  const engines = await Engines.start({ count: 1, ...options })
  try {
    return await use(engines)
  } finally {
    await engines.close()
  }
}

const scenarios = {
  async sockets() {
    const { library, Pull, Push, zsock, zstr } = require('czmq')
    const [front, back] = [zsock.newPair('@inproc://pair'), zsock.newPair('>inproc://pair')]
    zstr.send(front, 'hello')
    const texts = [zstr.recv(back), await exchange(new Push(), new Pull())]
    for (const socket of [front, back]) zsock.destroy(socket)
    return { texts, path: library.path, hasAddon: library.addon !== null }
  },

  async curve() {
    const { Certificate, curveClient, curveServer, Pull, Push } = require('czmq')
    const [server, client] = [Certificate.generate(), Certificate.generate()]
    const [sender, receiver] = [new Push(), new Pull()]
    curveServer(receiver, { certificate: server, allow: [client] })
    curveClient(sender, { certificate: client, serverKey: server.publicKey })
    return { mechanism: receiver.securityMechanism, text: await exchange(sender, receiver) }
  },

  /** Resolves to the warning of a fallback to the system's library. Without that library, it throws. */
  async libraryWarning() {
    const warned = once(process, 'warning')
    await scenarios.sockets()
    return { warning: (await warned)[0].message }
  },

  nodeEngines: (options) =>
    withEngines(options, async (engines) => ({
      squares: await engines.map((value) => value ** 2, [1, 2, 3]).toArray(),
      runAsNode: await engines.run(() => process.env.ELECTRON_RUN_AS_NODE ?? null),
    })),

  pythonEngines: () =>
    withEngines({ language: 'python' }, async (engines) => ({
      squares: await engines.map(require('@czmq/engine').python('lambda x: x ** 2'), [1, 2, 3]).toArray(),
    })),

  /** Replaces the engine after each task. */
  nodeTasks: () =>
    withEngines({ maxTasks: 1 }, async (engines) => {
      const tasks = require('@czmq/engine').module(pathToFileURL(join(__dirname, 'tasks.cjs')))
      const runOwnExecutable = async () => {
        const { execFileSync } = await import('node:child_process')
        return execFileSync(process.execPath, ['-p', '6 * 7'], { encoding: 'utf8' })
      }
      return { doubled: await engines.run(tasks.double, 4), printed: await engines.run(runOwnExecutable) }
    }),

  /** Runs the command `czmq-engine` in the app's executable. A shell takes the place of ssh. */
  async hostedEngines() {
    const command = join(__dirname, 'node_modules/@czmq/engine/dist/cli/main.js')
    const args = ['-c', 'ELECTRON_RUN_AS_NODE=1 exec "$0" "$1" --stdio', process.execPath, command]
    const { Engines } = require('@czmq/engine')
    const engines = await Engines.ssh(['host'], { count: 1, ssh: { command: '/bin/sh', args } })
    const squares = await engines.map((value) => value ** 2, [1, 2, 3]).toArray()
    await engines.close()
    return { squares }
  },

  async inWorker(...call) {
    const { Worker } = require('node:worker_threads')
    const worker = new Worker(CHILD, { workerData: call })
    const [[result]] = await Promise.all([once(worker, 'message'), once(worker, 'exit')])
    return result
  },

  async inUtilityProcess(...call) {
    const child = require('electron').utilityProcess.fork(CHILD)
    child.postMessage(call)
    return (await once(child, 'message'))[0]
  },

  inPreload: (...call) => inWindow({ preload: CHILD }, (window) => window.loadURL('about:blank'), call),

  inPage: (...call) =>
    inWindow(
      { nodeIntegration: true, contextIsolation: false },
      (window) => window.loadFile('page.html'),
      call,
    ),
}

exports.run = async ([name, ...args]) => {
  try {
    return await scenarios[name](...args)
  } catch (error) {
    return { error: error.message }
  }
}
