import { AuthenticationFailed, device } from '@czmq/device'

const host = device('ssh://ada:wrong@host.example.org')
try {
  await host.open() // Logs in now, instead of at the first command
} catch (error) {
  console.log(error instanceof AuthenticationFailed ? 'Check the password' : error)
}
