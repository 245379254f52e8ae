import { deepEqual, equal, fail, match, ok, rejects, throws } from 'node:assert/strict'
import { runInThisContext } from 'node:vm'
import { KILL_DELAY_MS } from '../../src/host/task-stopper.ts'
import {
  type AnyFunction,
  type Engine,
  EngineDied,
  kwargs,
  python,
  type TaskError,
  task,
} from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { describeEngines } from '../started.ts'
import { LONG_TIMEOUT_MS, rescheduleTimers } from '../timers.ts'

type UntypedFunction = (...args: unknown[]) => unknown
declare const log: unknown[]
declare const scratch: { bytes: Uint8Array; list: number[] }

/** The same functions in both languages. */
const TASKS = {
  node: {
    same: (value: unknown) => value,
    join: (...parts: unknown[]) => parts.join('-'),
    refill: (n: number) => {
      scratch.bytes[0] = n % 256
      scratch.list[0] = n
      return scratch
    },
    count: function* (end: number) {
      const running = task()
      try {
        for (let n = 0; n < end; n++) {
          log[0] = n
          if (n === 40) running.report('forty')
          yield n
        }
      } finally {
        log.push('closed')
      }
    },
    failing: async function* () {
      yield await Promise.resolve(1)
      throw new Error('no more')
    },
    stuck: function* () {
      const running = task()
      yield 1
      running.report('stuck')
      for (;;);
    },
  },
  python: {
    same: python('lambda value: value'),
    join: python('lambda *parts: "-".join(map(str, parts))'),
    refill: python(
      'def refill(n):\n  scratch["bytes"][0] = n % 256\n  scratch["list"][0] = n\n  return scratch',
    ),
    count: python(`
      from czmq_engine import task
      def count(end):
          report = task().report
          try:
              for n in range(end):
                  log[0] = n
                  if n == 40: report('forty')
                  yield n
          finally:
              log.append('closed')`),
    failing: python('async def failing():\n  yield 1\n  raise Exception("no more")'),
    stuck: python(`
      from czmq_engine import task
      def stuck():
          report = task().report
          yield 1
          report('stuck')
          while True: pass`),
  },
} satisfies Record<string, Record<string, AnyFunction>>

for (const language of ['node', 'python'] as const)
  describeEngines(`ways to call a function: ${language}`, { language, count: 1 }, (engines) => {
    const { same, join, refill, count, failing, stuck } = TASKS[language] as Record<
      keyof typeof TASKS.node,
      UntypedFunction
    >
    const engine = () => engines().at(0) as Engine
    beforeEach(() => engine().set({ log: [-1] }))

    it('map returns the right results if the function reuses one result object', async () => {
      await engine().execute(
        language === 'node'
          ? 'scratch = { bytes: Buffer.alloc(1), list: [0] }'
          : 'scratch = {"bytes": bytearray(1), "list": [0]}',
      )
      const expected = range(1000).map((n) => ({ bytes: Buffer.of(n % 256), list: [n] }))
      deepEqual(await engines().map(refill, range(1000)).toArray(), expected)
    })

    it('map sends the right items if the source reuses one item object', async () => {
      function* source() {
        const item = { bytes: Buffer.alloc(1) }
        for (const n of range(250)) yield Object.assign(item, { bytes: item.bytes.fill(n) })
      }
      deepEqual(
        await engines().map(same, source()).toArray(),
        range(250).map((n) => ({ bytes: Buffer.of(n) })),
      )
    })

    it('map passes args after the item, and ignores later changes to the args array', async () => {
      const args = ['a', 1]
      const results = engines().map(join, range(500), { args })
      args[0] = 'changed'
      deepEqual(
        await results.toArray(),
        range(500).map((n) => `${n}-a-1`),
      )
      deepEqual(await engines().map(join, [1]).toArray(), ['1'])
      throws(() => engines().map(join, [1], { args: 5 as never }), /args must be an array/)
      throws(() => engines().map(join, [1], { args: [1, Symbol()] }), /args\[1\] is a symbol/)
    })

    it('the stack of an error includes the caller, even after many short calls', async function caller() {
      const parse =
        language === 'node'
          ? (text: string) => JSON.parse(text)
          : python<UntypedFunction>('__import__("json").loads')
      for (const _ of range(300)) await engines().run(parse, '1')
      try {
        await engines().run(parse, '{')
        fail('it did not throw')
      } catch (error) {
        match(String((error as Error).stack), /in the engine \S+, called\n +at .*caller/)
      }
    })

    it('starmap spreads each item, and fails an item that is not an array', async () => {
      const results = await collect(
        engines()
          .starmap(join, [[1, 2], 3 as never, []], { args: ['z'] })
          .settled(),
      )
      const shown = results.map((each) =>
        each.status === 'fulfilled' ? each.value : (each.reason as Error).message,
      )
      deepEqual(shown, ['1-2-z', 'Each item of starmap must be an array of arguments', 'z'])
    })

    it('stream yields the items of a generator and forwards its reports', async () => {
      const reports: unknown[] = []
      deepEqual(
        await collect(
          engines()
            .with({ report: (value) => reports.push(value) })
            .stream(count, 100),
        ),
        range(100),
      )
      deepEqual(reports, ['forty'])
    })

    it('stream applies backpressure, keeps the engine free, and closes the generator on break', async () => {
      for await (const n of engines().stream(count, 1e9)) {
        const [made] = await engine().get<[number]>('log')
        ok(made <= Number(n) + 64, `${made} were made when ${n} was read`)
        if (n === 50) break
      }
      equal((await engine().get<unknown[]>('log'))[1], 'closed')
    })

    it('stream yields the items before an error, and rejects a result that is not iterable', async () => {
      const items = engine().stream(failing)
      deepEqual(await items.next(), { done: false, value: 1 })
      await rejects(items.next(), { name: 'TaskError', message: 'no more' })
      equal((await items.next()).done, true)
      await rejects(collect(engines().stream(same, 5)), /stream\(\) needs a generator/)
    })

    it('stream stops on a timeout or an abort, and the engine stays usable', async () => {
      using _kills = rescheduleTimers(KILL_DELAY_MS)
      // Each request of a stream gets only the time that remains
      using timeouts = rescheduleTimers([LONG_TIMEOUT_MS - 60_000, LONG_TIMEOUT_MS])
      const limited = engines().with({ timeout: LONG_TIMEOUT_MS, report: timeouts.fire })
      await rejects(collect(limited.stream(stuck)), { name: 'TimeoutError' })
      const stop = new AbortController()
      const items = engines().with({ signal: stop.signal }).stream(count, 1e9)
      await items.next()
      stop.abort()
      await rejects(items.next(), { name: 'AbortError' })
      equal((await engine().get<unknown[]>('log'))[1], 'closed')
    })

    if (language === 'python') {
      it('map and starmap pass named arguments', async () => {
        const named = python<UntypedFunction>('lambda a, b=0, c=0: [a, b, c]')
        const options = { args: [kwargs({ c: 3 })] }
        deepEqual(await engines().map(named, [1], options).toArray(), [[1, 0, 3]])
        deepEqual(
          await engines()
            .starmap(named, [[1, kwargs({ b: 2 })]], options)
            .toArray(),
          [[1, 2, 3]],
        )
      })

      it('map fails only the item that Python cannot decode or that raises a BaseException', async () => {
        const picky = python<UntypedFunction>(
          'def picky(n):\n  if n == 700: raise GeneratorExit\n  if n == 800: raise KeyboardInterrupt\n  return {"__proto__": 1} if n == 900 else n',
        )
        const items = range(1000).map((n) => (n === 600 ? new Date(8e15) : n))
        const results = await collect(engines().map(picky, items).settled())
        deepEqual(
          results.filter(({ status }) => status === 'rejected').map(({ index }) => index),
          [600, 700, 800, 900],
        )
      })

      it('a TaskError has the attributes, cause and type of the Python exception', async () => {
        const failure = (code: string) =>
          engine()
            .execute(code)
            .catch((error) => error) as Promise<TaskError>
        const called = await failure(
          'import subprocess\nsubprocess.run("echo no >&2; exit 3", shell=True, check=True, capture_output=True)',
        )
        deepEqual([called.fields.stderr, Reflect.get(called, 'returncode')], ['no\n', 3])
        const missing = await failure('raise KeyError("x") from ValueError("why")')
        deepEqual(
          [String(missing), String(missing.cause)],
          ["TaskError: KeyError: 'x'", 'TaskError: ValueError: why'],
        )
      })
    } else {
      it('a TaskError has the fields, inner errors and type of the thrown value', async () => {
        const failure = (code: string) =>
          engine()
            .evaluate(code)
            .catch((error) => error) as Promise<TaskError>
        const plain = await failure('Promise.reject({ status: 404, type: "gone" })')
        deepEqual(
          [plain.message, Reflect.get(plain, 'status'), plain.fields.type],
          ["{ status: 404, type: 'gone' }", 404, 'gone'],
        )
        const circular = await failure(
          '(() => { const e = new Error("a", { cause: new RangeError("b") }); e.it = { e, n: 1n }; throw e })()',
        )
        deepEqual(
          [circular.fields.it, String(circular.cause)],
          [{ e: 'Error: a', n: '1' }, 'TaskError: RangeError: b'],
        )
        deepEqual((await failure('Promise.any([Promise.reject(new Error("inner"))])')).errors?.map(String), [
          'TaskError: inner',
        ])
        equal((await failure('require("node:vm").runInNewContext("null.x")')).type, 'TypeError')
      })

      it('runs functions instrumented by test tools, and rejects import.meta with a clear error', async () => {
        const written = (code: string) => runInThisContext(`(${code})`) as UntypedFunction
        equal(
          await engines().run(
            written('(n) => { cov_a1().f[0]++; return n ? (cov_a1().b[0][1]++, 2 * n) : 0 }'),
            2,
          ),
          4,
        )
        equal(
          await engines().run(
            written('async () => (await __vite_ssr_dynamic_import__("node:path")).posix.sep'),
          ),
          '/',
        )
        equal(await engines().run(written('() => (0,__vite_ssr_import_1__.task)().signal.aborted')), false)
        await rejects(engines().run(written('() => __vite_ssr_import_meta__.url')), /it uses import\.meta/)
      })
    }

    it('restart() fails open streams, and a later get() explains that the variables were lost', async () => {
      const items = engines().stream(count, 1e9)
      await items.next()
      await engine().restart()
      await rejects(collect(items), EngineDied)
      await rejects(engine().get('log'), (error: Error) => {
        match(error.message, /The engine was replaced by restart\(\), and has lost its variables/)
        return true
      })
    })
  })
