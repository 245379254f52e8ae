import { Engines, task } from '@czmq/engine'

function convert(pages: number): string {
  for (let page = 1; page <= pages; page++) task().report(`page ${page} of ${pages}`)
  return 'done'
}

await using engines = await Engines.start({ count: 1 })
console.log(await engines.with({ report: console.log }).run(convert, 2))
