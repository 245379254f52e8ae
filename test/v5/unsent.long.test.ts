import { Dealer } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'
import { delivers, ends } from '../sockets/unsent.ts'

const SEND_ALL = 'for (const line of lines) socket.send(line);'
const connected = (type: string) => `const socket = v5.socket('${type}').connect(address);`
const WITHOUT_PEER = "const socket = v5.socket('push').bindSync('tcp://127.0.0.1:*');"

describePatched('the send queue of v5-compat', function () {
  this.timeout(180_000)
  itConcurrently({
    'is delivered after close': delivers(`${connected('push')} ${SEND_ALL} socket.close(); ready()`),
    'of a dealer, too': delivers(`${connected('dealer')} ${SEND_ALL} socket.close(); ready()`, Dealer),
    'is delivered at exit': delivers(`${connected('push')} ${SEND_ALL} ready(); process.exit(0)`),
    'is delivered at exit if it is paused': delivers(
      `${connected('push')} socket.pause(); ${SEND_ALL} ready()`,
    ),
    'fails the process if it has no peer': ends('fails', `${WITHOUT_PEER} ${SEND_ALL} socket.close()`),
    'does not if callbacks get the error': ends(
      'is silent',
      `${WITHOUT_PEER} socket.send('line', 0, () => {}).close()`,
    ),
    'is discarded with a linger of 0': ends(
      'is silent',
      `${WITHOUT_PEER} socket.linger = 0; ${SEND_ALL} socket.close()`,
    ),
  })
})
