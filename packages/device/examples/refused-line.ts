import { CommandFailed, device, secret } from '@czmq/device'

const enable = secret.env('ENABLE_PASSWORD')
const router = device({ url: 'telnet://:zebra@router.example.org/frr', secrets: { enable } })
try {
  await router.configure(['ip route 10.6.0.0/16 Null0', 'ip rout3 10.7.0.0/16', 'ip route 10.8.0.0/16 Null0'])
} catch (error) {
  if (!(error instanceof CommandFailed)) throw error
  console.log('Refused:', error.reply.command)
  for (const { command } of error.replies) console.log('Already sent:', command)
}
