import test from 'ava'
import { haproxy } from './haproxy.ts'
import { nginx } from './nginx.ts'
import { casesOf, entriesOf } from './table.ts'

test('each alternative of a pattern is an entry', (t) => {
  t.deepEqual(entriesOf(/^(?:a(_b)?|c_(d|e))$/), [/^a_b$/, /^a$/, /^c_d$/, /^c_e$/])
})

for (const { program, tables } of [nginx, haproxy]) {
  for (const [name, { lists, cases, absent }] of Object.entries(tables)) {
    test(`${program}, ${name}: every harmless entry has a case`, (t) => {
      const keywords = [...Object.values(cases), absent]
        .flatMap((text) => casesOf(text))
        .map((line) => /[\w.-]+/.exec(line)![0])
      t.deepEqual(
        lists.flatMap(entriesOf).filter((entry) => !keywords.some((keyword) => entry.test(keyword))),
        [],
      )
    })
  }
}
