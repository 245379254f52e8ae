/**
 * The Ironhouse pattern: an encrypted service that accepts only clients with a certificate. This program
 * issues certificates, starts the service and its clients as processes, and revokes a certificate while the
 * service runs.
 *
 *     node examples/ironhouse/main.ts
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getPaths, issueClient, issueServer, revoke } from './certificates.ts'
import { runClient, startService } from './processes.ts'

const paths = getPaths(await mkdtemp(join(tmpdir(), 'ironhouse-')))
try {
  await issueServer(paths)
  for (const name of ['Ada', 'Bob']) await issueClient(paths, name)
  // Mallory has a key pair, but the service does not have her certificate
  await issueClient(paths, 'Mallory')
  await revoke(paths, 'Mallory')

  const service = await startService(paths)
  for (const name of ['Ada', 'Bob', 'Mallory']) await runClient(paths, service.address, name)
  await revoke(paths, 'Bob')
  console.log("Bob's certificate was revoked")
  for (const name of ['Bob', 'Ada']) await runClient(paths, service.address, name)
  await service.stop()
} finally {
  await rm(paths.folder, { recursive: true })
}
