/**
 * The Ironhouse pattern: an encrypted service that accepts only clients with a certificate. This program
 * issues certificates, starts the service and its clients as processes, and revokes a certificate while the
 * service runs.
 *
 *     node build/examples/ironhouse/main.js
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { foldersIn, issue, issueServer, revoke } from './certificates.ts'
import { run, startService } from './processes.ts'

const house = foldersIn(await mkdtemp(join(tmpdir(), 'ironhouse-')))
try {
  await issueServer(house)
  for (const name of ['Ada', 'Bob']) await issue(house, name)
  // Mallory has a key pair, but the service does not have her certificate
  await issue(house, 'Mallory')
  await revoke(house, 'Mallory')

  const service = await startService(house)
  for (const name of ['Ada', 'Bob', 'Mallory']) await run(house, service.address, name)
  await revoke(house, 'Bob')
  console.log("Bob's certificate was revoked")
  for (const name of ['Bob', 'Ada']) await run(house, service.address, name)
  await service.stop()
} finally {
  await rm(house.folder, { recursive: true })
}
