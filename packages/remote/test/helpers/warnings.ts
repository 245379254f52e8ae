/** The messages of the `DeliveryWarning`s that the process has emitted during the current test of the suite that calls this. */
export function deliveryWarnings(): readonly string[] {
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
