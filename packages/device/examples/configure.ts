import { config, device, secret } from '@czmq/device'

const enable = secret.env('ENABLE_PASSWORD')
const router = device({ url: 'telnet://:zebra@router.example.org/frr', secrets: { enable } })
const table = (name: string, networks: string[]) => config`
  vrf ${name}
   ip route ${networks} Null0`
await router.configure(table('guests', ['10.1.0.0/16', '10.2.0.0/16']))
console.log(await router('show running-config'))
