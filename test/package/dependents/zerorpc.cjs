// A call and a stream between a server and a client of zerorpc.
const { Client, Server } = require('zerorpc')

const server = new Server({
  greet: (name, reply) => reply(null, `hello ${name}`),
  count(last, reply) {
    for (let number = 1; number <= last; number++) reply(null, number, number < last)
  },
})
const client = new Client()
server.bind('ipc://zerorpc')
client.connect('ipc://zerorpc')

client.invoke('greet', 'Ada', (error, greeting) => {
  const results = [error ?? greeting]
  client.invoke('count', 3, (failure, number, more) => {
    if (failure || number) results.push(failure ?? number)
    if (more) return
    console.log(...results)
    client.close()
    server.close()
  })
})
