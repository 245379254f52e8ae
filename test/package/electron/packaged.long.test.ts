import assert from 'node:assert/strict'
import { symlinkSync } from 'node:fs'
import { HAS_PYTHON } from '../../../packages/engine/test/started.ts'
import { itWith } from '../../helpers/describe-with.ts'
import { useApp } from './bed.ts'

const ADVISED_FILES = /\.node$|^node_modules\/@czmq\/engine\/dist\/runtime\//
const LIBRARY = `app.asar.unpacked/node_modules/@czmq/native-${process.platform}-${process.arch}/czmq.node`
const squares = [1, 4, 9]
const itWithPython = itWith('python3', HAS_PYTHON)

describe('a packaged Electron app', () => {
  const app = useApp({ unpack: ADVISED_FILES })

  for (const [place, ...wrapper] of [
    ['the main process'],
    ['a worker', 'inWorker'],
    ['a utility process', 'inUtilityProcess'],
    ['a preload script', 'inPreload'],
    ['a renderer with nodeIntegration', 'inPage'],
  ])
    it(`has sockets and namespaces in ${place}, with its own library and the addon`, () => {
      const expected = { texts: ['hello', 'hello'], path: app.resource(LIBRARY), hasAddon: true }
      assert.deepEqual(app.run(...wrapper, 'sockets'), expected)
    })

  it('authenticates a client with CURVE, in the main process and in a worker', () => {
    assert.deepEqual(app.run('curve'), { mechanism: 'curve', text: 'hello' })
    assert.deepEqual(app.run('inWorker', 'curve'), { mechanism: 'curve', text: 'hello' })
  })

  it('starts Node.js engines from a utility process', () => {
    assert.deepEqual(app.run('inUtilityProcess', 'nodeEngines'), { squares, runAsNode: '1' })
  })

  it('replaces engines, whose tasks can come from the archive and run process.execPath', () => {
    assert.deepEqual(app.run('nodeTasks'), { doubled: 8, printed: '42\n' })
  })

  it('can act as a host of engines', () => {
    assert.deepEqual(app.run('hostedEngines'), { squares })
  })

  itWithPython('starts Python engines', () => {
    assert.deepEqual(app.run('pythonEngines'), { squares })
  })

  it('explains that the cwd of engines cannot be in the archive', () => {
    const { error } = app.run('nodeEngines', { cwd: app.resource('app.asar') })
    assert.match(String(error), /app\.asar is inside an asar archive\. Give a path outside it/)
  })
})

describe('a packaged Electron app that has unpacked nothing', () => {
  const app = useApp({})

  it('is advised to unpack its library', () => {
    const { error, warning } = app.run('libraryWarning')
    assert.match(String(error ?? warning), /asar archive.*unpack.*\*\.node/)
  })

  it('starts Node.js engines', () => {
    assert.deepEqual(app.run('nodeEngines'), { squares, runAsNode: '1' })
  })

  itWithPython('is advised to unpack the runtime for Python engines', () => {
    assert.match(String(app.run('pythonEngines').error), /unpack node_modules\/@czmq\/engine\/dist\/runtime$/)
  })
})

describe('a packaged Electron app whose fuse runAsNode is off', () => {
  const app = useApp({ unpack: ADVISED_FILES, runAsNode: false })

  for (const [place, ...wrapper] of [
    ['the main process'],
    ['a worker', 'inWorker'],
    ['a utility process', 'inUtilityProcess'],
  ])
    it(`is advised to set command in ${place}, and does not start again`, () => {
      const { error } = app.run(...wrapper, 'nodeEngines', { count: 2 })
      assert.match(String(error), /exit code 1 before it was ready.*fuse runAsNode is off, set command/s)
    })

  it("lets an engine exit instead of crashing, although Chromium's sandbox is on for it", () => {
    const error = String(app.run('nodeEngines').error)
    assert.doesNotMatch(error, /SIG[A-Z]+|FATAL/)
    assert.match(error, /exit code 1 before it was ready/)
  })

  it('does not start again if command is another path of the app', () => {
    const command = app.resource('link')
    symlinkSync(app.resource('../app'), command)
    assert.match(String(app.run('nodeEngines', { command }).error), /exit code 1 before it was ready/)
  })

  it('starts engines whose command is Node.js, without the variable for Electron', () => {
    assert.deepEqual(app.run('nodeEngines', { command: process.execPath }), { squares, runAsNode: null })
  })
})
