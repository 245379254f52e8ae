import { deepEqual, rejects } from 'node:assert/strict'
import { itIf } from '../../../../test/helpers/skip.ts'
import { python, type TaskError } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeEngines } from '../started.ts'

// Some builds of Node 26, such as conda-forge's, lack it
const itWithTemporal = itIf('Temporal', 'Temporal' in globalThis)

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

  itWithTemporal('sends a Temporal value, a URL or a RegExp in a property as a string', async () => {
    const fail = () => {
      const at = Temporal.Instant.from('2027-01-08T10:00:00Z')
      const fields = { at, url: new URL('file:///a'), pattern: /a/g, empty: [{}, Object.create(null)] }
      throw Object.assign(new Error('no'), fields)
    }
    const fields = { at: '2027-01-08T10:00:00Z', url: 'file:///a', pattern: '/a/g', empty: [{}, {}] }
    await rejects(engines().run(fail), { fields })
  })

  for (const count of [1, 6])
    it(`sends the task's error and those of ${count} failed disposals, in their order`, async () => {
      const code = `{
        ${range(count)
          .map((n) => `using file${n} = { [Symbol.dispose]() { throw new Error('file ${n}') } }`)
          .join('\n')}
        throw new Error('row 7')
      }`
      const fail = (text: string) => new Function(text)()
      const { errors, fields } = (await engines()
        .run(fail, code)
        .catch((error) => error)) as TaskError
      const disposals = range(count).map((n) => `file ${n}`)
      deepEqual(
        errors?.map(({ message }) => message),
        ['row 7', ...disposals.reverse()],
      )
      deepEqual(fields.error, 'Error: file 0')
    })
})

describeEngines('a value that an engine cannot copy', { count: 1 }, (engines) => {
  const values = [
    [JSON.rawJSON('12345678901234567891'), /is a value of JSON.rawJSON, .* Send a bigint or a string/],
    [new Float16Array(1), /Send a Float32Array/],
  ] as const
  it('is refused with advice', async () => {
    for (const [value, message] of values)
      await rejects(
        engines().run((each: unknown) => each, { value }),
        message,
      )
  })

  itWithTemporal('is refused with advice if it is a Temporal value', async () => {
    const value = Temporal.PlainDate.from('2027-01-08')
    await rejects(
      engines().run((each: unknown) => each, { value }),
      /PlainDate, .* Send its toString\(\)/,
    )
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
