import test from 'ava'
import { bigipMessages as bigip } from '../../../messages/en/bigip.ts'
import { haproxyMessages as haproxy } from '../../../messages/en/haproxy.ts'
import { importsMessages as imports } from '../../../messages/en/imports.ts'
import { keepalivedMessages as keepalived } from '../../../messages/en/keepalived.ts'
import { ltmPoolsMessages as ltmPools } from '../../../messages/en/ltm-pools.ts'
import { nginxMessages as nginx } from '../../../messages/en/nginx.ts'
import { consequenceByCode } from '../../../messages/import-report/consequences.ts'
import { reportOf } from '../../../messages/import-report/report.ts'
import { Draft } from './draft/draft.ts'

test('every classified code is a message', (t) => {
  const codes = Object.entries({ bigip, haproxy, imports, keepalived, ltmPools, nginx }).flatMap(([area, catalog]) =>
    Object.keys(catalog).map((name) => `${area}.${name}`),
  )
  t.deepEqual(
    [...consequenceByCode.keys()].filter((code) => !codes.includes(code)),
    [],
  )
})

test('the report has each cause once, the worst first, and hides no unclassified or blocking note', (t) => {
  const draft = new Draft()
  draft.note('differs', { line: 1, text: 'a' }, haproxy.keepAlive())
  draft.note('differs', { line: 2, text: 'b' }, haproxy.keepAlive().text.toUpperCase())
  for (const line of [9, 3, 4, 5]) draft.note('differs', { line, text: `c ${line}` }, haproxy.observe())
  draft.note('differs', { line: 3, text: 'd 1', file: 'other' }, haproxy.observe())
  draft.note('differs', { line: 6, text: 'e' }, imports.insecureTls())
  draft.block({ line: 7, text: 'f' }, haproxy.keepAlive())
  t.deepEqual(
    reportOf(draft.notes, 'main').map(({ consequence, places, directives }) => [consequence, places, directives]),
    [
      ['refuses', 'main:7', 'f'],
      ['protection', 'main:6', 'e'],
      ['failure', 'main:3-5,9 other:3', 'c 9, d'],
      ['other', 'main:2', 'b'],
      ['minor', 'main:1', 'a'],
    ],
  )
})
