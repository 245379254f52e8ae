// Tests a call and a stream between a zerorpc server and client.
const { Client, Server } = require('zerorpc')

// zerorpc reads the parameters from the source, and understands only the keyword `function`
function greet(name, reply) {
  reply(null, `hello ${name}`)
}

function count(last, reply) {
  for (let number = 1; number <= last; number++) reply(null, number, number < last)
}

const server = new Server({ greet, count })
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
