/**
 * A Majordomo broker. Clients request services by name, and workers provide them.
 *
 *     node examples/majordomo/broker.ts [ADDRESS [MILLISECONDS-BETWEEN-HEARTBEATS]]
 */
import { Broker } from './mdp-broker.ts'

const [address = 'tcp://127.0.0.1:5555', heartbeat = '2500'] = process.argv.slice(2)
const broker = new Broker(Number(heartbeat), (text) => console.log(`broker: ${text}`))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => broker.close())
console.log(`broker: at ${await broker.bind(address)}`)
await broker.run()
