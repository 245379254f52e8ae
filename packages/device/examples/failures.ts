import { AuthenticationFailed, CommandFailed, device } from '@czmq/device'

const host = device('ssh://ada:lovelace@host.example.org')
try {
  await host.exec('ls /missing')
} catch (error) {
  if (error instanceof AuthenticationFailed) console.log('Check the password')
  else if (error instanceof CommandFailed) console.log(error.reply.status, error.reply.stderr?.trim())
  else throw error
}
