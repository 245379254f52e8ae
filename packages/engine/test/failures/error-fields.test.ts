import { rejects } from 'node:assert/strict'
import { python } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeEngines } from '../started.ts'

describeEngines('a Node.js engine whose task throws', { count: 1 }, (engines) => {
  it('sends the first 100 enumerable properties of an error', async () => {
    const createFields = (count: number) => Object.fromEntries(range(count).map((n) => [`key${n}`, n]))
    const fail = (fields: object) => {
      throw Object.assign(Object.defineProperty(new Error('no'), 'hidden', { value: 1 }), fields)
    }
    await rejects(engines().run(fail, createFields(101)), { fields: createFields(100) })
  })

  it("keeps three levels of an error's property", async () => {
    const fail = () => Promise.reject(Object.assign(new Error('no'), { a: [[[{}]]] }))
    await rejects(engines().run(fail), { fields: { a: [[['[Object]']]] } })
  })
})

describeEngines('a Python engine whose task raises', { language: 'python', count: 1 }, (engines) => {
  it('leaves out the private attributes of an error', async () => {
    const fail = python('def fail():\n  error = ValueError()\n  error._a = error.b = 1\n  raise error')
    await rejects(engines().run(fail), { fields: { b: 1 } })
  })

  it("keeps two levels of an error's attribute", async () => {
    const fail = python('def fail():\n  error = ValueError()\n  error.a = [[[1]]]\n  raise error')
    await rejects(engines().run(fail), { fields: { a: [['[1]']] } })
  })
})
