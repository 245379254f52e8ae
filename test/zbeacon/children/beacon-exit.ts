import { writeSync } from 'node:fs'
import { announceReady, runExitScenario, type Situations } from '../../helpers/children/exit-scenario.ts'

const PORT = 9999

const situations: Situations = {
  'a beacon': ({ zbeacon, zctx }) => {
    const beacon = zbeacon.new(zctx.new(), PORT)
    zbeacon.publish(beacon, 'last words')
    zbeacon.subscribe(beacon)
    return beacon
  },
  'a beacon without context': ({ zbeacon }) => zbeacon.new(PORT),
  'a raw beacon': ({ C }) => {
    const beacon = C.zbeacon_new(C.zctx_new(), PORT)
    if (!beacon) throw new Error('no beacon')
    C.zbeacon_publish(beacon, Buffer.from('last words'), 10)
    C.zbeacon_subscribe(beacon, null, 0)
    return beacon
  },
  'blocked in zbeacon.recv': ({ zbeacon, zctx, zsocket }) => {
    const beacon = zbeacon.new(zctx.new(), PORT)
    zsocket.setRcvtimeo(zbeacon.socket(beacon), 0)
    zbeacon.recv(beacon)
    zsocket.setRcvtimeo(zbeacon.socket(beacon), -1)
    announceReady()
    zbeacon.recv(beacon)
    writeSync(1, 'returned\n')
    return beacon
  },
}

await runExitScenario(import.meta.url, situations)
