import { device, Timeout } from '@czmq/device'

const host = device('ssh://ada:lovelace@host.example.org')
try {
  await host.exec('sleep 60', { timeout: 2000 })
} catch (error) {
  if (!(error instanceof Timeout)) throw error
  console.log(error.message)
}
