import { Context, Daemon, idempotent, method, provides, type Remote } from '@czmq/remote'
import {
  Inject,
  Injectable,
  Module,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
  type OnModuleDestroy,
} from '@nestjs/common'

const nameserver = () => process.env.CZMQ_REMOTE_NAMESERVER ?? 'tcp://127.0.0.1:2012'

interface Stock {
  price(symbol: string): number
}

// A provider that other programs can call, and that calls another service
@Injectable()
@provides('com.foo.shop')
export class Shop {
  constructor(@Inject('STOCK') private readonly stock: Remote<Stock>) {}

  @method @idempotent async total(symbol: string, count: number): Promise<number> {
    return count * (await this.stock.price(symbol))
  }
}

@Module({
  providers: [
    { provide: Context, useFactory: () => new Context({ nameserver: nameserver() }) },
    { provide: 'STOCK', useFactory: (com: Context) => com.proxy('name:com.foo.stock'), inject: [Context] },
    {
      provide: Daemon,
      useFactory: () => Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver: nameserver() }),
    },
    Shop,
  ],
})
export class ShopModule implements OnApplicationBootstrap, OnModuleDestroy, OnApplicationShutdown {
  constructor(
    private readonly com: Context,
    private readonly daemon: Daemon,
    private readonly shop: Shop,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    this.daemon.provide(this.shop)
    await this.daemon.registered
  }

  // The daemon finishes its calls first, because they use the context
  onModuleDestroy(): Promise<void> {
    return this.daemon.close()
  }

  onApplicationShutdown(): Promise<void> {
    return this.com.close()
  }
}
