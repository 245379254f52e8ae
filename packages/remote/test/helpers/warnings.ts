/** Returns a live list of the messages of each `DeliveryWarning` in the current test of the calling suite. */
export function recordDeliveryWarnings(): readonly string[] {
  return recordWarnings('DeliveryWarning')
}

/** Like {@link recordDeliveryWarnings}, for warnings of any type. */
export function recordWarnings(type: string): readonly string[] {
  const messages: string[] = []
  const note = ({ name, message }: Error): void => {
    if (name === type) messages.push(message)
  }
  beforeEach(() => {
    messages.length = 0
    process.on('warning', note)
  })
  afterEach(() => void process.off('warning', note))
  return messages
}
