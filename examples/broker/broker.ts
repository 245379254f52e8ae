/**
 * A broker: clients ask, workers answer, and both know only the broker's addresses. It passes requests to the workers in
 * turn, and each answer back to the client that asked.
 *
 *     node build/examples/broker/broker.js [ADDRESS-FOR-CLIENTS [ADDRESS-FOR-WORKERS]]
 */
import { Dealer, Router, Proxy as SocketProxy } from 'czmq'

const [clients = 'tcp://127.0.0.1:5559', workers = 'tcp://127.0.0.1:5560'] = process.argv.slice(2)
const broker = new SocketProxy(new Router(), new Dealer())
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => broker.terminate())
console.log(`broker: clients at ${await broker.frontEnd.bind(clients)}`)
console.log(`broker: workers at ${await broker.backEnd.bind(workers)}`)
await broker.run()
