import { config, device, secret } from '@czmq/device'

const enable = secret.env('ENABLE_PASSWORD')
const router = device({ url: 'telnet://:zebra@router.example.org/frr', secrets: { enable } })
const table = (name: string, networks: string[]) => config`
  vrf ${name}
   ip route ${networks} Null0`
await router.configure(table('guests', ['10.1.0.0/16', '10.2.0.0/16']))

const running = await router('show running-config')
const wanted = running.replace('10.2.0.0/16', '10.3.0.0/16')
const lines = await router.diff(wanted)
console.log(lines.join('\n'))
await router.configure(lines)
const rest = await router.diff(wanted)
if (rest.length > 0) throw new Error(`The router still differs: ${rest.join(', ')}`)
