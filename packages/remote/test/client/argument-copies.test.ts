import assert from 'node:assert/strict'
import { ping, registerType, unregisterType } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const SIZE = 8_000_000

class Picture {
  readonly pixels: Buffer

  constructor(pixels: Buffer) {
    this.pixels = pixels
  }
}

describe("a call's large buffer", () => {
  const { daemon: start, context } = useFixtures()

  async function serve(hasHook: boolean) {
    const service = {
      check(value: Buffer | Picture, _?: () => void): boolean {
        const bytes = value instanceof Picture ? value.pixels : value
        return bytes.equals(Buffer.alloc(SIZE, 1))
      },
    }
    const daemon = await start()
    daemon.provide('com.foo.files', service)
    const com = context()
    if (hasHook) com.use((_, next) => next())
    const files = com.connect<typeof service>(daemon.address, 'com.foo.files')
    await ping(files)
    return files
  }

  for (const hasHook of [false, true])
    for (const callback of [undefined, () => undefined])
      it(`is copied once (hook: ${hasHook}, callback: ${callback !== undefined})`, async () => {
        const files = await serve(hasHook)
        const bytes = Buffer.alloc(SIZE, 1)
        const before = process.memoryUsage().arrayBuffers
        const checked = files.check(bytes, callback)
        // A garbage collection can only lower this
        const copies = Math.round((process.memoryUsage().arrayBuffers - before) / SIZE)
        bytes.fill(2)
        assert.equal(await checked, true)
        assert(copies <= 1, `${copies} copies`)
      })

  it("is copied inside a registered class, which a hook's copy of the arguments shares", async () => {
    registerType({
      name: 'picture',
      class: Picture,
      encode: ({ pixels }: Picture) => pixels,
      decode: (pixels) => new Picture(pixels as Buffer),
    })
    try {
      const files = await serve(true)
      const pixels = Buffer.alloc(SIZE, 1)
      const checked = files.check(new Picture(pixels) as never)
      pixels.fill(2)
      assert.equal(await checked, true)
    } finally {
      unregisterType('picture')
    }
  })
})
