import { device, secret } from '@czmq/device'

const enable = secret.env('ENABLE_PASSWORD')
const router = device({ url: 'telnet://:zebra@router.example.org/frr', secrets: { enable } })
console.log(await router.backup({ secrets: 'hide' }))
