// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the templates of the package
import { deepEqual, throws } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { config, template, type Value } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'

const invalidTemplateError = (message: RegExp) => ({ name: 'InvalidTemplate', message })

describe('the config template tag', () => {
  const port = (...values: [string, Value]) => config`
    interface ${values[0]}
     description ${values[1]}

     no shutdown
  `

  it('strips the common indentation, and leading and trailing empty lines', () => {
    deepEqual(port('Gi0/1', 'to $rome'), ['interface Gi0/1', ' description to $rome', '', ' no shutdown'])
    deepEqual(config`ls`, ['ls'])
    deepEqual(config`\n`, [])
  })

  it('rejects values that would inject a command, without showing them', () => {
    const broken = invalidTemplateError(
      /^The template, line 3: value 2 has a line break, which would start another command\. /,
    )
    throws(() => port('Gi0/1', 'x\nreload'), broken)
    throws(() => port('Gi0/1', ['a', 'x\rreload']), broken)
    throws(
      () => port('Gi0/1', 'x\u0003'),
      invalidTemplateError(/line 3: value 2 has the control character U\+0003$/),
    )
    throws(() => port('Gi0/1', 'x\treload'), invalidTemplateError(/U\+0009$/))
    throws(
      () => port(undefined as never, 'x'),
      invalidTemplateError(/line 2: there is no value for value 1$/),
    )
    throws(() => port('x', Number.NaN), invalidTemplateError(/line 3: value 2 is NaN, not/))
    throws(
      () => port('x', { kind: 'secret' } as never),
      invalidTemplateError(/line 3: value 2 is object, not/),
    )
  })

  it('produces one line for each string of a list, and none for null', () => {
    const servers = (list: Value, isLogged: boolean) => config`
      ntp server ${list} prefer
      ${isLogged && 'ntp logging'}
      ntp master ${7}`
    deepEqual(servers(['a', 'b'], true), [
      'ntp server a prefer',
      'ntp server b prefer',
      'ntp logging',
      'ntp master 7',
    ])
    deepEqual(servers([], false), ['ntp master 7'])
    deepEqual(servers(null, false), ['ntp master 7'])
    deepEqual(config`set x ${false}`, ['set x false'])
    const vlan = config`
      vlan 7
       name x`
    deepEqual(
      config`
      router
       ${vlan}`,
      ['router', ' vlan 7', '  name x'],
    )
  })

  it('rejects a list or null in a line that starts a block', () => {
    const block = (names: Value) => config`
      interface ${names}
       shutdown`
    throws(
      () => block(['a', 'b']),
      invalidTemplateError(/line 2: a line that starts a block cannot have a list or null/),
    )
    throws(() => block(null), invalidTemplateError(/line 2: a line that starts a block/))
    throws(
      () => config`${['a', 'b']} ${['c', 'd']}`,
      invalidTemplateError(/line 1: a line cannot have two lists/),
    )
  })
})

describe('template', () => {
  let folder: ReturnType<typeof testFolder>
  const save = (content: string | Buffer, name = 'port.txt') => {
    writeFileSync(join(folder.path, name), content)
    return join(folder.path, name)
  }
  before(() => {
    folder = testFolder()
  })
  after(() => folder.remove())

  it("fills in a file's placeholders by name", () => {
    const shell = template<{ dir: string; port: number }>(
      save('cd ${dir}\nls\nnetstat | grep ${ port }\n', 'shell'),
    )
    deepEqual(shell({ dir: '/tmp', port: 22 }), ['cd /tmp', 'ls', 'netstat | grep 22'])
    throws(
      () => shell({ dir: 'a\nreboot', port: 22 }),
      invalidTemplateError(/^shell, line 1: dir has a line break/),
    )
    throws(
      () => shell({ dir: 'a' } as never),
      invalidTemplateError(/^shell, line 3: there is no value for port$/),
    )
    throws(
      () => template(save('${constructor}', 'x'))({}),
      invalidTemplateError(/line 1: there is no value for constructor$/),
    )
  })

  it('reads files with tabs, CRLF, a BOM or UTF-16', () => {
    const text = '\tinterface ${port}\r\n\t\tdescription Zürich\r\n\r\n'
    const lines = ['interface Gi0/1', ' description Zürich']
    const saved = [text, `\uFEFF${text}`, Buffer.from(`\uFEFF${text}`, 'utf16le')]
    for (const [index, content] of saved.entries())
      deepEqual(template(save(content, `${index}.txt`))({ port: 'Gi0/1' }), lines)
    throws(
      () => template(save(Buffer.from('Z\xFCrich', 'latin1'), 'latin.txt')),
      invalidTemplateError(/latin\.txt.*line 1 .*save the file as UTF-8/),
    )
    throws(
      () => template(join(folder.path, 'none.txt')),
      invalidTemplateError(/none\.txt cannot be read: ENOENT/),
    )
  })

  it('leaves dollar signs outside placeholders unchanged, and supports escaping a placeholder', () => {
    const hash = template(save('enable secret 5 $1$mERr$\necho $HOME $$ $${HOME} ${x}', 'hash'))
    deepEqual(hash({ x: '$&' }), ['enable secret 5 $1$mERr$', 'echo $HOME $$ ${HOME} $&'])
  })

  it('reports the line of an invalid placeholder', () => {
    throws(
      () => template(save('a\n${b + 1}', 'bad')),
      invalidTemplateError(/^bad, line 2: \$\{b \+ 1\} is not a name in/),
    )
    throws(
      () => template(save('a\n\n${b', 'open')),
      invalidTemplateError(/^open, line 3: \$\{b is not a name in/),
    )
  })
})
