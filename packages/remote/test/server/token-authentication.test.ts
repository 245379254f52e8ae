import assert from 'node:assert/strict'
import { AccessDenied, call } from '../../src/index.ts'
import { collect } from '../helpers/serve.ts'
import { useVault } from '../helpers/vault.ts'

describe('with tokens,', () => {
  const serve = useVault()

  it("returned objects follow the daemon's policy, and open streams outlast their token", async () => {
    const users = new Map([['token', { name: 'Ada', roles: [] }]])
    const authentication = { cache: 0, validate: (token: string) => users.get(token) ?? null }
    const { vault } = await serve({ authentication }, { authentication: 'required' })
    const withToken = call(vault, { token: 'token' })
    const [opened, items] = [await withToken.open(), await withToken.items()]
    users.clear()
    for (const each of [vault, withToken]) await assert.rejects(each.who(), AccessDenied)
    assert.deepEqual([await opened.who(), await collect(items)], [undefined, [1, 2]])
  })
})
