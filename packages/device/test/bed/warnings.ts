/** Resolves to the messages of the package's warnings while `work` runs. They are not printed. */
export async function captureWarnings(work: () => Promise<unknown>): Promise<string[]> {
  const messages: string[] = []
  const { emitWarning } = process
  process.emitWarning = (warning) => void messages.push(String(warning))
  try {
    await work()
    return messages
  } finally {
    process.emitWarning = emitWarning
  }
}
