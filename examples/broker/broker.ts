/**
 * A broker between clients and workers, which need to know only its addresses. It distributes requests to the
 * workers round-robin, and routes each reply back to its client.
 *
 *     node examples/broker/broker.ts [ADDRESS-FOR-CLIENTS [ADDRESS-FOR-WORKERS]]
 */
import { Dealer, Router, Proxy as SocketProxy } from 'czmq'

const [clients = 'tcp://127.0.0.1:5559', workers = 'tcp://127.0.0.1:5560'] = process.argv.slice(2)
const broker = new SocketProxy(new Router(), new Dealer())
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => broker.terminate())
console.log(`broker: clients at ${await broker.frontEnd.bind(clients)}`)
console.log(`broker: workers at ${await broker.backEnd.bind(workers)}`)
await broker.run()
