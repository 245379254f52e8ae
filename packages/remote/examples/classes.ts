import { behavior, Context, Daemon, method, provides } from '@czmq/remote'

@provides('com.foo.basket', { authentication: 'never' })
@behavior({ instance: 'session' })
class Basket {
  readonly items: string[] = []

  @method({ idempotent: true }) content(): string {
    return this.items.join(' and ')
  }

  @method add(item: string): void {
    this.items.push(item)
  }
}

// Inherits both options: no token is needed, and each session has its own instance
@provides('com.foo.gifts')
class Gifts extends Basket {
  // The override is still idempotent
  @method override content(): string {
    return `${super.content()}, wrapped`
  }
}

// No decorators, like a class from a library or in plain JavaScript
class Clock {
  time(place: string, format: string = '24 h'): string {
    return `noon in ${place} (${format})`
  }
}

await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide(Gifts)
daemon.provide('com.foo.clock', Clock, { methods: { time: { idempotent: true } } })

await using com = new Context()
const gifts = com.connect<Gifts>(daemon.address, 'com.foo.gifts')
await gifts.add('a book')
await gifts.add('a pen')
console.log(await gifts.content())
console.log(await com.connect<Clock>(daemon.address, 'com.foo.clock').time('Berlin'))
