import timers from 'node:timers'
import type { Certificate } from '../certificate/index.ts'

/** A change in a store. */
export interface CertificateChange {
  /** The kind of change. `changed` means that the certificate's metadata has changed. */
  readonly type: 'added' | 'changed' | 'removed'
  /** The current certificate, or the last version of a removed one. */
  readonly certificate: Certificate
}

type Certificates = ReadonlyMap<string, Certificate>

/** Yields `added` for each existing certificate, then polls for changes and yields them. */
export async function* pollChanges(
  read: () => Promise<Certificates>,
  interval: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<CertificateChange, undefined> {
  let before: Certificates = new Map()
  for (;;) {
    signal?.throwIfAborted()
    const now = new Map(await read())
    yield* diffCertificates(before, now)
    before = now
    await pause(interval, signal)
  }
}

async function pause(interval: number, signal: AbortSignal | undefined): Promise<void> {
  try {
    await timers.promises.setTimeout(interval, undefined, { signal })
  } catch {
    signal?.throwIfAborted()
  }
}

function* diffCertificates(before: Certificates, now: Certificates): Generator<CertificateChange> {
  for (const [key, certificate] of before) if (!now.has(key)) yield { type: 'removed', certificate }
  for (const [key, certificate] of now) {
    const old = before.get(key)
    if (!old) yield { type: 'added', certificate }
    else if (serialiseMetadata(old) !== serialiseMetadata(certificate)) yield { type: 'changed', certificate }
  }
}

function serialiseMetadata(certificate: Certificate): string {
  return JSON.stringify([...certificate.metadata].sort())
}
