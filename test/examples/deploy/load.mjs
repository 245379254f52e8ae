// Sends orders through a gateway until stdin ends: node load.mjs URL KEY. Prints a dot for each correct
// response, and exits with 1 at the first wrong one.

import assert from 'node:assert/strict'

const [, , url, key = ''] = process.argv
let isOver = false
let orders = 0
process.stdin.resume().on('end', () => {
  isOver = true
})

async function order() {
  while (!isOver) {
    const count = ++orders
    const response = await fetch(`${url}/call/com.example.stock/order`, {
      method: 'POST',
      headers: { 'x-czmq-key': key, 'content-type': 'application/json' },
      body: JSON.stringify({ symbol: 'ZMQ', count }),
    })
    assert.deepEqual(await response.json(), { symbol: 'ZMQ', count, total: count * 42 })
    process.stdout.write('.')
  }
}

await Promise.all(Array.from({ length: 4 }, order))
