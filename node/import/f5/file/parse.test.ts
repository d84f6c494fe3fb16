import test from 'ava'
import { entryOf, F5Config, listOf, valueOf, type F5Object } from './objects.ts'
import { parseObjects } from './parse.ts'

function parse(text: string): F5Object[] {
  const objects = parseObjects(text)
  if (!Array.isArray(objects)) throw new Error(objects.text)
  return objects
}

test('an iRule keeps its text, with unbalanced comments, one-line blocks and continued lines', (t) => {
  const body = '\n# if { 1 } {\nwhen HTTP_REQUEST {\n  switch a { "b" {log local0. \\\n "}" } }\n}\n'
  t.like(parse(`#TMSH-VERSION: 15.1.0\nltm rule /Common/a {${body}}\n# }\nltm pool b { }`), [
    { type: 'ltm rule', name: '/Common/a', line: 2, body },
    { type: 'ltm pool', name: '/Common/b', line: 10 },
  ])
})

test('objects that a template or a multi-line string quotes are not read', (t) => {
  const text = 'cli script a {\nltm virtual b { }\n}\nsys syslog {\n include "\nx { \\"y\\"\n};\n};"\n}'
  t.deepEqual(
    parse(text).map(({ type }) => type),
    ['cli script', 'sys syslog'],
  )
})

test('a brace can be the key or the value of a record', (t) => {
  const [group] = parse(
    'ltm data-group internal a {\nrecords {\n"{" {\ndata }\n}\ndata {\ndata {\n}\n}\ntype string\n}',
  )
  t.deepEqual(
    entryOf(group, 'records')!.entries!.map((record) => [record.key, valueOf(record, 'data')]),
    [
      ['{', '}'],
      ['data', '{'],
    ],
  )
})

test('properties and braces may share a line', (t) => {
  const [virtual] = parse('ltm virtual a { description "x y" disabled source 10.0.0.0/8 rules { a b c }\n pool p }')
  t.deepEqual(
    virtual!.entries.map(({ key }) => key),
    ['description', 'disabled', 'source', 'rules', 'pool'],
  )
  t.deepEqual(listOf(virtual, 'rules'), ['a', 'b', 'c'])
})

test('a damaged file is refused with its line', (t) => {
  t.throws(() => parse('\nltm virtual a {\n pool p'), { message: /line 2: a brace/ })
  t.throws(() => parse('ltm virtual a {\n}\n source 10.0.0.0/8\n}'), { message: /line 3: expected an object/ })
  t.throws(() => parse(`ltm pool a ${'{ '.repeat(100)}`), { message: /nested/ })
})

test('a relative name is found in the own partition before /Common', (t) => {
  const objects = parse('ltm pool /Common/p { }\nltm pool /Shop/p { }\nltm virtual /Shop/app/v { }')
  t.is(new F5Config(objects).find('ltm pool', 'p', objects[2]), objects[1])
})
