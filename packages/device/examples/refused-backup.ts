import { device } from '@czmq/device'

const router = device('telnet://:zebra@router.example.org/frr')
await router.backup().catch((error: Error) => console.log(error.name))
