import { mock } from 'node:test'
import { current } from '../../src/index.ts'
import { Link } from '../../src/session/link.ts'

/**
 * Returns a function with which a method sends `HELLO {stored}` to its caller. A daemon of version 0.4 does that
 * when an interface that does not declare sessions stores a value. Provide the interface with `sessions: false`,
 * which looks the same to a client.
 */
export function useStoredNotice(): (name: string) => void {
  const spy = () => mock.method(Link.prototype, 'readPeerFeatures').mock
  let greetings: ReturnType<typeof spy>
  beforeEach(() => {
    greetings = spy()
  })
  afterEach(() => greetings.restore())

  return (name) => {
    const links = greetings.calls.map((each) => each.this as Link)
    links.find(({ store }) => store.values === current().session)?.emit('HELLO', { stored: name })
  }
}
