/** Lists as lines: what was typed means the same after it was read and written again. */
import test from 'ava'
import { fieldLines, fieldsOf, replacementLines, replacementsOf, ruleLines, rulesOf } from './lines.ts'

test('value rules are parsed from lines and written back', (t) => {
  const rules = [
    { name: 'X-A', not: false },
    { name: 'X-B', equals: 'one two', not: false },
    { name: 'X-C', prefix: 'beta/', not: true },
    { name: 'X-D', regex: '^a = b$', not: false },
    { name: 'X-E', equals: '', not: false },
  ]
  t.is(ruleLines(rules), 'X-A\nX-B = one two\n!X-C ^= beta/\nX-D ~ ^a = b$\nX-E = ')
  t.deepEqual(rulesOf(ruleLines(rules)), rules)
  t.deepEqual(rulesOf(' \n!a\n  b   =   c  \n'), [
    { name: 'a', not: true },
    { name: 'b', equals: 'c', not: false },
  ])
})

test('a plus sign appends a header', (t) => {
  const set = { name: 'Link', value: '</a>' }
  t.is(fieldLines([set, { ...set, append: true }]), 'Link: </a>\n+ Link: </a>')
  t.deepEqual(fieldsOf('Link: </a>\n+Link: </a>', [set]), [set, { ...set, append: true }])
})

test('headers are parsed from lines and written back', (t) => {
  const fields = [
    { name: 'A', value: 'b: c' },
    { name: 'D', value: '' },
  ]
  t.is(fieldLines(fields), 'A: b: c\nD: ')
  t.deepEqual(fieldsOf(fieldLines(fields)), fields)
  t.deepEqual(fieldsOf('A\n\n b : c '), [
    { name: 'A', value: '' },
    { name: 'b', value: 'c' },
  ])
})

test('a typed value with a variable expands it, and a stored literal value stays literal', (t) => {
  const stored = [{ name: 'X-Old', value: '$host' }]
  t.deepEqual(fieldsOf('X-Old: $host\nX-Real-IP: $client_ip\nX-Price: $5', stored), [
    { name: 'X-Old', value: '$host' },
    { name: 'X-Real-IP', value: '$client_ip', variables: true },
    { name: 'X-Price', value: '$5' },
  ])
})

test('replacements are parsed from lines and written back', (t) => {
  const replacements = [
    { from: 'http://app:8080/', to: '/' },
    { from: 'internal', to: '' },
  ]
  t.deepEqual(replacementsOf(replacementLines(replacements)), replacements)
})

test('a header line keeps its statuses and `omitEmpty`', (t) => {
  const line = '+ [2xx 301] X-A?: ${cookie.a}: b'
  t.deepEqual(fieldsOf(line), [
    { name: 'X-A', value: '${cookie.a}: b', variables: true, append: true, omitEmpty: true, statuses: ['2xx', '301'] },
  ])
  t.is(fieldLines(fieldsOf(line)), line)
})

test('`[members]` limits a header line to the responses of members', (t) => {
  const text = '[members] A: 1\n[members 2xx] B: 2'
  t.deepEqual(fieldsOf(text), [
    { name: 'A', value: '1', membersOnly: true },
    { name: 'B', value: '2', membersOnly: true, statuses: ['2xx'] },
  ])
  t.is(fieldLines(fieldsOf(text)), text)
})

test('a line that starts with [secret] has a secret in place of its value', (t) => {
  const fields = [{ name: 'Authorization', value: '', secret: 'a $host' }]
  t.is(fieldLines(fields), '[secret] Authorization: a $host')
  t.deepEqual(fieldsOf(fieldLines(fields)), fields)
  const rules = [{ name: 'X-Api-Key', not: true, secret: 'sealed:abc' }]
  t.deepEqual(rulesOf(ruleLines(rules)), rules)
})

test('`[literal]` sends a variable as text', (t) => {
  const text = '[literal 2xx] A: $host'
  t.deepEqual(fieldsOf(text), [{ name: 'A', value: '$host', variables: false, statuses: ['2xx'] }])
  t.is(fieldLines(fieldsOf(text)), text)
})
