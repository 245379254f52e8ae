/** A warning about a call that succeeded. */
export interface Warning {
  readonly code: `CZMQ_DEVICE_${string}`
  readonly message: string
}

export function emitWarning(device: string, { code, message }: Warning): void {
  process.emitWarning(`${device}: ${message}`, { code })
}
