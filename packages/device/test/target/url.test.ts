import { deepEqual, doesNotMatch, throws } from 'node:assert/strict'
import { InvalidUrl, UnsupportedProtocol } from '../../src/target/errors.ts'
import { parseUrl } from '../../src/target/url.ts'

/** URL, then protocol, user, password, host, port, driver. */
const validUrls: readonly [string, ...(string | number | null)[]][] = [
  ['telnet://u:p@localhost:21/linux', 'telnet', 'u', 'p', 'localhost', 21, 'linux'],
  ['ssh://user@localhost:21/linux', 'ssh', 'user', null, 'localhost', 21, 'linux'],
  ['ssh://localhost', 'ssh', null, null, 'localhost', null, null],
  ['jack:secret@myhost', 'ssh', 'jack', 'secret', 'myhost', null, null],
  ['telnet://:secret@myhost:2222', 'telnet', null, 'secret', 'myhost', 2222, null],
  ['ssh://[::1]:22', 'ssh', null, null, '::1', 22, null],
  ['ops@sw1.example.org', 'ssh', 'ops', null, 'sw1.example.org', null, null],
  ['SSH://ada:a/b:c@d@h/linux', 'ssh', 'ada', 'a/b:c@d', 'h', null, 'linux'],
  ['ssh://CORP%5Cada:100%25@h', 'ssh', 'CORP\\ada', '100%', 'h', null, null],
  ['ssh://ada%3Aport07:p@h', 'ssh', 'ada:port07', 'p', 'h', null, null],
  ['ssh://josé l#1@h', 'ssh', 'josé l#1', null, 'h', null, null],
  ['local://', 'local', null, null, '', null, null],
  ['local:///usr/bin/vtysh', 'local', null, null, '/usr/bin/vtysh', null, null],
]

const invalidUrls = [
  'linux:hidden',
  'ssh://',
  '',
  'ssh://-oProxyCommand=x',
  'ssh://-oProxyCommand=hidden@h',
  'ssh://ada:hidden',
  'ssh://ada:hidden@',
  'ssh://ada:hidden@a b',
  'ssh://ada:hidden%@h',
  'ssh://a -b:hidden@h',
  'ssh://a;b@c:hidden@h',
  'ssh://a%0Ab:hidden@h',
  'ssh://$(a):hidden@h',
  'ssh://h:0',
  'ssh://h:65536',
  'ssh://::1',
  'ssh://[localhost]',
  'ssh://h\n',
]

describe('the URL of a device', () => {
  for (const [url, protocol, user, password, host, port, driver] of validUrls)
    it(`may be ${url}`, () => {
      deepEqual(parseUrl(url), { protocol, user, password, host, port, driver })
    })

  for (const url of invalidUrls)
    it(`may not be ${JSON.stringify(url)}`, () => {
      throws(() => parseUrl(url), InvalidUrl)
      try {
        parseUrl(url)
      } catch (error) {
        if (url.includes(':hidden')) doesNotMatch(String(error), /hidden/)
      }
    })

  it('may not have an unsupported protocol', () => {
    throws(() => parseUrl('gopher://ada:hidden@h'), UnsupportedProtocol)
  })
})
