import type { TransferProgress } from '../transfer/types.ts'

const BAR_WIDTH = 20

/** A one-line progress bar for the transfers of all devices. */
export class ProgressBar {
  readonly #deviceCount: number
  readonly #running = new Map<string, TransferProgress>()
  #startTime: number | null = null
  #endedCount = 0
  #endedBytes = 0

  /** Creates a progress bar for `count` devices. */
  constructor(count: number) {
    this.#deviceCount = count
  }

  set(device: string, progress: TransferProgress): void {
    this.#startTime ??= performance.now()
    this.#running.set(device, progress)
  }

  /** Records that a device's transfer has succeeded or failed. */
  end(device: string): void {
    this.#endedBytes += this.#running.get(device)?.bytes ?? 0
    this.#running.delete(device)
    this.#endedCount++
  }

  /**
   * The current line. All devices have equal weight, because a file's size is unknown until its transfer
   * starts.
   */
  get text(): string {
    const running = [...this.#running.values()]
    const share =
      running.reduce((sum, { bytes, total }) => sum + (total === 0 ? 1 : bytes / total), this.#endedCount) /
      this.#deviceCount
    const bytes = running.reduce((sum, each) => sum + each.bytes, this.#endedBytes)
    const bar = `[${'#'.repeat(Math.floor(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '-')}] ${Math.floor(share * 100)}%`
    if (this.#startTime === null) return `${bar} connecting`
    const seconds = Math.max(performance.now() - this.#startTime, 1) / 1000
    const isVerifying = running.length > 0 && running.every((each) => each.bytes === each.total)
    return `${bar} ${formatSize(bytes)}, ${isVerifying ? 'verifying' : `${formatSize(bytes / seconds)}/s`}`
  }
}

function formatSize(bytes: number): string {
  if (bytes < 1e6) return `${Math.round(bytes / 1e3)} kB`
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(2)} GB`
}
