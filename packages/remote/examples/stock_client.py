import Pyro5.api

with Pyro5.api.Proxy('PYRONAME:com.foo.stock') as stock:
    print(stock.price(symbol='ZMQ'))
    print(next(stock.quotes('ZMQ')))
