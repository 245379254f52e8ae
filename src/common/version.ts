/** A library version: 4.3.4 is `{ major: 4, minor: 3, patch: 4 }`. */
export interface Version {
  /** Incremented for incompatible changes. */
  major: number
  /** Incremented for new features. */
  minor: number
  /** Incremented for bug fixes. */
  patch: number
}
