/** Access list files as people write them. */
import test from 'ava'
import { actionOfList, readAccessList, type Action } from './access-list-file.ts'
import { validateDocument } from './validate.ts'

const read = (text: string, usedTo?: Action) => readAccessList(text, { maxPrefixes: 100, usedTo })

test('separators, comments, ranges and netmasks are parsed into prefixes', (t) => {
  const text = `; a block list
; 203.0.113.1
10.0.0.0/8 ; SBL123
10.1.0.1;10.1.0.2; 10.1.0.3;office
"10.2.0.1", 10.2.0.2\t2001:db8::1 # 10.9.9.9
10.3.0.0 - 10.3.0.4
10.4.0.0 255.255.0.0
10.5.0.0/255.255.255.0;
`
  t.deepEqual(read(text), {
    action: undefined,
    problems: [],
    prefixes: [
      '10.0.0.0/8',
      '10.1.0.1',
      '10.1.0.2',
      '10.1.0.3',
      '10.2.0.1',
      '10.2.0.2',
      '2001:db8::1',
      '10.3.0.0/30',
      '10.3.0.4',
      '10.4.0.0/16',
      '10.5.0.0/24',
    ],
  })
})

test('an invalid or ambiguous entry is reported with its line', (t) => {
  const lines: readonly (readonly [string, RegExp])[] = [
    ['10.0.0.1 ; 10.0.0.2', /entry or a comment/],
    ['10.0.0.1; 10.0.0.2 was the old one', /entry or a comment/],
    ['10.0.0.1;10.0.0.777', /found "10.0.0.777"/],
    ['10.0.0.0 0.0.0.255', /not a netmask/],
    ['10.0.0.0;255.0.0.0', /255.0.0.0/],
    ['0.0.0.0/', /prefix length or a netmask/],
    ['10.0.0.1/8', /10.0.0.0\/8/],
    ['10.0.0.0,10.0.0.255', /range or two entries; write 10.0.0.0-10.0.0.255/],
    ['2001:db8::1\t2001:db8::ff', /range or two entries/],
    ['address', /found "address"/],
  ]
  const { problems } = read(lines.map(([line]) => line).join('\n'))
  t.deepEqual(
    problems.map(({ line }) => line),
    lines.map((_, index) => index + 1),
  )
  for (const [index, [, message]] of lines.entries()) t.regex(problems[index]!.message, message)
})

test('bug: a file of nginx’s deny lines gives their networks', (t) => {
  const text = `# blocked
deny 192.0.2.50;     # comment spam
\tdeny\t"192.0.2.128/25" ; deny 2001:db8::/32;
#deny 192.0.2.9;
deny 10.1.2.3/8;
198.51.100.7
allow all;
`
  t.deepEqual(read(text, 'deny'), {
    problems: [],
    action: 'deny',
    prefixes: ['192.0.2.50', '192.0.2.128/25', '2001:db8::/32', '10.0.0.0/8', '198.51.100.7'],
  })
})

test('allow lines before `deny all` give the allowed networks', (t) => {
  t.deepEqual(read('allow 10.0.0.0/8;\ndeny all;'), { problems: [], action: 'allow', prefixes: ['10.0.0.0/8'] })
})

test('nginx rules that a list would enforce differently are refused', (t) => {
  const files: readonly (readonly [string, number, RegExp, Action?])[] = [
    ['allow 10.0.0.1;\ndeny 10.0.0.0/8;', 2, /depends on their order/],
    ['deny 10.0.0.1;\nallow 10.0.0.0/8;\ndeny all;', 2, /depends on their order/],
    ['deny all;', 1, /every client/],
    ['10.0.0.1\ndeny all;', 2, /every client/],
    ['deny 10.0.0.1;\ndeny all;', 2, /every client/],
    ['allow 10.0.0.1; allow all;', 1, /every client/],
    ['allow 10.0.0.1;\ndeny all;\nallow 10.0.0.2;', 3, /never reaches/],
    ['# blocked\ndeny 10.0.0.1;', 2, /`deny` lines, but the list is used to allow/, 'allow'],
    ['allow 10.0.0.1;\ndeny all;', 1, /`allow` lines, but the list is used to deny/, 'deny'],
    ['10.0.0.1; deny all;', 1, /entry or a comment/],
    ['deny 10.0.0.1 deny 10.0.0.2;', 1, /one address or network/],
    ['deny 10.0.0.1; 10.0.0.2', 1, /one address or network/],
    ['deny 10.0.0.0/33;', 1, /32/],
    ['deny example.com;', 1, /found "example.com"/],
    ['location /admin {\ndeny 10.0.0.1;\n}', 1, /location/],
  ]
  for (const [text, line, message, usedTo] of files) {
    const [problem] = read(text, usedTo).problems
    t.is(problem?.line, line, text)
    t.regex(problem?.message ?? '', message)
  }
})

test('a list’s action is that of all its users', (t) => {
  const names = ['listener', 'route', 'path', 'proxies', 'both', 'unused']
  const valid = validateDocument({
    accessLists: names.map((name) => ({ name, prefixes: ['10.0.0.1'] })),
    pools: [{ name: 'web' }],
    listeners: [
      {
        name: 'web',
        address: '127.0.0.1',
        port: 80,
        deny: ['listener', 'both'],
        clientAddress: { trustedLists: ['proxies'] },
        routes: [{ name: 'all', pool: 'web', access: { allowLists: ['route', 'both'] } }],
      },
    ],
    sites: [{ name: 'shop', hosts: ['shop.test'], paths: [{ path: '/a', access: { denyLists: ['path'] } }] }],
  })
  if (!valid.ok) return t.fail(JSON.stringify(valid.problems))
  t.deepEqual(
    names.map((name) => actionOfList(valid.document, name)),
    ['deny', 'allow', 'deny', 'allow', undefined, undefined],
  )
})
