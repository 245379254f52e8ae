import { device } from '@czmq/device'

const host = device('ssh://ada:lovelace@host.example.org')
const reply = await host.exec('id root')
console.log(reply.rows('id.textfsm')) // [ { uid: '0', name: 'root' } ]
