// A `File` is the file as it was when it was chosen. If it changes on disk, it must be chosen again.

import type { VNode } from 'preact'

interface FileInputProps {
  file: File | null
  isRequired: boolean
  change(file: File | null): void
}

export function FileInput({ file, isRequired, change }: FileInputProps): VNode {
  const read = ({ currentTarget }: { currentTarget: HTMLInputElement }): void =>
    change(currentTarget.files?.[0] ?? null)
  // If the same path is chosen again, the input has a new `File`, but its event is `cancel`
  return (
    <input
      type="file"
      ref={(input) => showFile(input, file)}
      required={isRequired}
      onChange={read}
      onCancel={read}
    />
  )
}

/** Puts a file that was chosen earlier into a new input. */
function showFile(input: HTMLInputElement | null, file: File | null): void {
  if (!input || !file || input.files?.length) return
  const transfer = new DataTransfer()
  transfer.items.add(file)
  input.files = transfer.files
}

/**
 * Whether a file cannot be sent, because it has changed. Chromium refuses to read such a file. Firefox reads the
 * new content, but would send it with the old length, so the bytes are counted.
 */
export async function hasChanged(file: File, signal: AbortSignal): Promise<boolean> {
  let size = 0
  const counter = new WritableStream<Uint8Array>({
    write(chunk) {
      size += chunk.length
    },
  })
  try {
    await file.stream().pipeTo(counter, { signal })
    return size !== file.size
  } catch {
    signal.throwIfAborted()
    return true
  }
}
