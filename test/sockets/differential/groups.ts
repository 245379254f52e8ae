import assert from 'node:assert/strict'
import type { Dish, Radio } from '../../../src/index.ts'
import { nextIteration, upTo } from '../ends.ts'
import type { Script } from './script.ts'

/**
 * A Dish joins and leaves groups while it has a backlog. Each receive must return the next message of a
 * currently joined group. The Dish never leaves the group `control`.
 */
export async function groups(script: Script): Promise<void> {
  const { random, log } = script
  const radio = script.open('Radio', { sendHighWaterMark: 0, linger: 60_000 }) as unknown as Radio
  const dish = script.open('Dish', { receiveHighWaterMark: 0, reconnectInterval: 600_000 }) as unknown as Dish
  const joined = new Set(['A', 'B'])
  const events = script.closeAtEnd(dish.events)
  const disconnected = new Promise((resolve) => events.on('disconnect', resolve))
  dish.connect(await script.bind(radio, 'tcp'))
  // Send probes until one arrives, because nothing else shows that the Radio has processed a join
  for (const group of [...joined, 'control']) {
    dish.join(group)
    let hasArrived = false
    script.start(receiveUntil(dish, `joined ${group}`).then(() => (hasArrived = true)))
    while (!hasArrived) {
      await radio.send(`joined ${group}`, { group })
      await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }
  await radio.send('start', { group: 'control' })
  const sent = upTo(200).map(() => random.pick('A', 'B'))
  for (const [number, group] of sent.entries()) await radio.send(String(number), { group })
  await radio.send('end', { group: 'control' })
  // The end of the connection shows that the whole backlog has arrived
  radio.close()
  await disconnected
  await receiveUntil(dish, 'start')
  for (let position = -1; ;) {
    const last = position
    position = sent.findIndex((each, index) => index > last && joined.has(each))
    const [message, { group }] = await dish.receive()
    log.push(`${group} ${message}`)
    assert.equal(`${group} ${message}`, position < 0 ? 'control end' : `${sent[position]} ${position}`)
    if (position < 0) return
    if (random.chance(5)) await nextIteration()
    while (random.chance(10)) {
      const changed = random.pick('A', 'B')
      if (joined.delete(changed)) dish.leave(changed)
      else {
        joined.add(changed)
        dish.join(changed)
      }
    }
  }
}

async function receiveUntil(dish: Dish, text: string): Promise<void> {
  while (String((await dish.receive())[0]) !== text);
}
