import { device, secret } from '@czmq/device'

const enable = secret.env('ENABLE_PASSWORD')
const router = device({ url: 'telnet://:zebra@router.example.org/frr', secrets: { enable } })
await router.configure('ip route 10.4.0.0/16 Null0')

const wanted = (await router('show running-config')).replace('10.4.0.0/16', '10.5.0.0/16')
const lines = await router.diff(wanted)
console.log(lines.join('\n'))
await router.configure(lines)
const rest = await router.diff(wanted)
if (rest.length > 0) throw new Error(`The router still differs: ${rest.join(', ')}`)
