import type { Certificate } from '../certificate/index.ts'

/** A file in a store that is not a valid certificate. */
export interface CertificateProblem {
  /** The path of the file. */
  readonly path: string
  /** The reason why the file cannot be used. */
  readonly error: Error
}

/** The backend of a certificate store. */
export interface CertificateStorage {
  /** Resolves to the current certificates, by public key. */
  read(): Promise<ReadonlyMap<string, Certificate>>
  /** Returns the certificate or error of each file in the last `read`, sorted by path. */
  files(): [path: string, result: Certificate | Error][]
  /** Adds a certificate with a new key, under a name if the storage has names. */
  add(certificate: Certificate, name: string | undefined): Promise<void>
  /** Removes the certificate with this key. Resolves to false if there is none. */
  remove(publicKey: string): Promise<boolean>
}

/** Stores certificates in memory. */
export class MemoryStorage implements CertificateStorage {
  readonly #certificates = new Map<string, Certificate>()

  async read(): Promise<ReadonlyMap<string, Certificate>> {
    return this.#certificates
  }

  files(): [] {
    return []
  }

  async add(certificate: Certificate): Promise<void> {
    this.#certificates.set(certificate.publicKey, certificate)
  }

  async remove(publicKey: string): Promise<boolean> {
    return this.#certificates.delete(publicKey)
  }
}
