// The service, for `czmq-remote run`.

import { setTimeout } from 'node:timers/promises'

export const interfaces = {
  'com.example.stock': {
    /** @param {string} symbol @param {number} count */
    async order(symbol, count) {
      // Simulates a database write
      await setTimeout(20)
      return { symbol, count, total: count * 42 }
    },
  },
}
