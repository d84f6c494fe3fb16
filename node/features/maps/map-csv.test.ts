import test from 'ava'
import { readMapFile } from './map-file.ts'

const entries = [
  { exact: 'a', value: '1' },
  { exact: 'b', value: 'x, y' },
]

test('CSV is read by its header, with reordered or further columns and below a title', (t) => {
  for (const text of [
    'value,key\n1,a\n# comment\n"x, y",b',
    'Key;Note;Value\na;"old; ""new""";1\n#c;;3\nb;;x, y',
    'note\tkey\tvalue\n\ta\t1\nnew\tb\tx, y',
    '#,key,value,note\n1,a,1\n2,b,"x, y",new',
    'Tenants by region\n\nkey,value\na,1\nb,"x, y"',
    '"Tenants, by region",,\n,,\n,value,key\n,1,a\n,"x, y",b',
  ])
    for (const options of [{}, { isCsv: true }, { header: true }])
      t.deepEqual(readMapFile(text, options), { entries, problems: [] }, text)
})

test('a map file that is aligned with tabs is not taken for CSV', (t) => {
  t.deepEqual(readMapFile('key\tvalue\na\t\t1\nb x, y', {}), { entries, problems: [] })
})

test('CSV that leaves a doubt is refused with the line and the cause', (t) => {
  for (const [text, expected, header = false] of [
    ['a,1\nkey,value\nb,2', /^1 .*above the header in line 2/],
    ['a;1\nkey,value\nb,2', /^1 .*above the header/],
    ['key,value,value\na,1,2', /^1 .*two columns named "value"/],
    ['match,key,value\nprefix,a,1', /^1 .*--match/],
    ['key,value,note\na,x,y,', /^2 .*3 columns, and this row has 4/],
    ['note,key,value\na,1', /^2 .*this row has 2/],
    ['note,key,value\nTotal,,', /^2 has neither/],
    ['key,value\na,1\nvalue,key', /^3 has column titles/],
    ['key,value,note\na,1,"x\ny"', /^2 .*line break/],
    ['value,key\n#fff,a', /^2 may be a comment/],
    ['host,pool,note\na,1,x', /^2 .*more than two columns/, true],
    ['All tenants\nhost,pool\na,1', /^1 .*title/],
    ['All tenants,\nhost,pool\na,1', /^1 .*title/, true],
  ] as const) {
    const [first] = readMapFile(text, { isCsv: true, header }).problems
    t.regex(`${first?.line} ${first?.message}`, expected, text)
  }
})
