import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { describeNetwork, useNetwork } from './network.ts'

/** Returns a program that creates a beacon with each number of free descriptors, and prints the outcomes. */
function attempt(make: string): string {
  return `
    import { Beacon, zbeacon } from '$src/index.ts'
    import { closeSync, openSync } from 'node:fs'
    const make = ${make}
    make()()
    const opened = []
    try { for (;;) opened.push(openSync('/dev/null', 'r')) } catch {}
    const outcomes = []
    // libzmq gives those of closed sockets back some time later
    for (let left = 0; left < 40 || outcomes.at(-1) !== 'made'; left++) {
      try { make()(); outcomes.push('made') } catch (error) { outcomes.push(error.name + ' ' + error.code) }
      closeSync(opened.pop())
    }
    for (const each of opened) closeSync(each)
    make()()
    console.log(JSON.stringify(outcomes))`
}

describeNetwork('beacons with few free file descriptors:', () => {
  useNetwork()

  const makers = {
    zbeacon: '() => { const self = zbeacon.new(9999); return () => zbeacon.destroy(self) }',
    Beacon: '() => { const self = new Beacon({ port: 9999 }); return () => self.close() }',
  }
  for (const [name, make] of Object.entries(makers)) {
    it(`${name} is created or throws an error, for any number of free descriptors`, async () => {
      const { stdout, stderr, code, signal } = await runCode(attempt(make))
      assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
      const outcomes: string[] = JSON.parse(stdout)
      assert.equal(outcomes.at(-1), 'made')
      const failed = outcomes.filter((each) => each !== 'made')
      assert.ok(failed.length > 0)
      for (const each of failed) assert.equal(each, 'CzmqError EMFILE')
    })
  }
})
