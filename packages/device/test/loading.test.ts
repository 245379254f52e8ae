import { deepEqual, notDeepEqual } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { basename } from 'node:path'
import { promisify } from 'node:util'

/** The native code that a process has loaded after an import. */
async function listLoadedNativeCode(entry: string): Promise<string[]> {
  const program = `import(process.argv[1]).then(() => console.log(JSON.stringify(process.report.getReport().sharedObjects)))`
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program, entry], {
    cwd: import.meta.dirname,
  })
  return (JSON.parse(stdout) as string[]).filter((each) => /\.node$|czmq|zmq|sodium/.test(basename(each)))
}

describe('programs that import @czmq/device', () => {
  it('load no native code, unless they import the agent entry point', async () => {
    deepEqual(await listLoadedNativeCode('@czmq/device'), [])
    // This proves that the check would detect @czmq/remote, which needs czmq
    notDeepEqual(await listLoadedNativeCode('@czmq/device/agent'), [])
  })
})
