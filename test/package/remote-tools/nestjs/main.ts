// Runs the module of packages/remote/docs/nestjs.md, and each decorator as TypeScript calls it with experimentalDecorators.
import assert from 'node:assert/strict'
import {
  assign,
  behavior,
  Context,
  callback,
  Daemon,
  introspect,
  invoke,
  method,
  Nameserver,
  oneway,
  provides,
} from '@czmq/remote'
import { NestFactory } from '@nestjs/core'
import { type Shop, ShopModule } from './shop.module'

@provides('com.foo.stock', { version: '1.2' })
@behavior({ instance: 'single' })
class Stock {
  #factor = 14
  readonly lines: string[] = []

  @method({ doc: 'In cents' }) price(symbol: string): number {
    return symbol.length * this.#factor
  }

  @oneway log(line: string): void {
    this.lines.push(line)
  }

  @callback(console.error) changed(): string[] {
    return this.lines
  }

  @method({ settable: true }) get factor(): number {
    return this.#factor
  }

  set factor(value: number) {
    this.#factor = value
  }

  hidden(): void {
    assert.fail('A method without a decorator was called')
  }
}

async function main(): Promise<void> {
  const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
  process.env.CZMQ_REMOTE_NAMESERVER = names.address
  const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver: names.address })
  daemon.provide(Stock)
  await daemon.registered
  const app = await NestFactory.createApplicationContext(ShopModule, { logger: ['error'] })

  const com = new Context({ nameserver: names.address, timeout: 60_000, cache: 0 })
  const [shop, stock] = [await com.locate<Shop>('com.foo.shop'), await com.locate<Stock>('com.foo.stock')]
  assert.equal(await shop.total('ZMQ', 2), 84)
  assert.equal((await introspect(shop)).methods.total?.idempotent, true)
  await assign(stock, 'factor', 1)
  assert.equal(await shop.total('ZMQ', 2), 6)
  await stock.log('opened')
  assert.deepEqual(await stock.changed(), ['opened'])
  await assert.rejects(invoke(stock, 'hidden'), { name: 'MethodNotFound' })

  await app.close()
  assert.deepEqual(await com.lookup('com.foo.shop'), [])
  for (const each of [com, daemon, names]) await each.close()
  console.log('NestJS has provided one service, and injected another')
}

void main()
