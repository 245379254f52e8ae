/** Returns a live list of the messages of each `DeliveryWarning` in the current test of the calling suite. */
export function recordDeliveryWarnings(): readonly string[] {
  const messages: string[] = []
  const note = ({ name, message }: Error): void => {
    if (name === 'DeliveryWarning') messages.push(message)
  }
  beforeEach(() => {
    messages.length = 0
    process.on('warning', note)
  })
  afterEach(() => void process.off('warning', note))
  return messages
}
