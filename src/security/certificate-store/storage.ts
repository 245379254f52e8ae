import type { Certificate } from '../certificate/index.ts'

/** A file that should be a certificate, and is not valid. */
export interface CertificateProblem {
  /** The path of the file. */
  readonly path: string
  /** What is wrong with it. */
  readonly error: Error
}

/** Where a store has its certificates. */
export interface CertificateStorage {
  /** The current certificates, by public key. */
  read(): Promise<ReadonlyMap<string, Certificate>>
  /** The files that cannot be used. */
  problems(): readonly CertificateProblem[]
  /** Adds a certificate with a new key, under a name if the storage has names. */
  add(certificate: Certificate, name: string | undefined): Promise<void>
  /** Removes the certificate with this key; false if there is none. */
  remove(publicKey: string): Promise<boolean>
}

/** Certificates in memory. */
export class MemoryStorage implements CertificateStorage {
  readonly #certificates = new Map<string, Certificate>()

  async read(): Promise<ReadonlyMap<string, Certificate>> {
    return this.#certificates
  }

  problems(): readonly CertificateProblem[] {
    return []
  }

  async add(certificate: Certificate): Promise<void> {
    this.#certificates.set(certificate.publicKey, certificate)
  }

  async remove(publicKey: string): Promise<boolean> {
    return this.#certificates.delete(publicKey)
  }
}
