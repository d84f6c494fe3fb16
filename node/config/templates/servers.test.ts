import test from 'ava'
import { validateInput } from '../typed.ts'
import { submissionErrors } from '../submission/submission.ts'
import { isAddressRange } from '../values/server-url.ts'
import { labelsIn } from './servers.ts'
import { revisionOf } from '../testing/revisions.ts'

test('a range of addresses is told from DNS names that begin with digits', (t) => {
  for (const text of ['10.0.0.21-22', '10.0.0.21-10.0.0.22', '10.0.1-2.21-22']) t.true(isAddressRange(text), text)
  for (const text of ['10.0.0.21', '10-0-0-21.pods.local', '10.0.0.21-a', '1-2']) t.false(isAddressRange(text), text)
})

test('a column of names beside addresses is found, and servers with DNS names are not', (t) => {
  const labels = (text: string): string => labelsIn(text.split(' ')).join(' ')
  t.is(labels('web1 10.0.0.21 web2 10.0.0.22:8080'), 'web1 web2')
  t.is(labels('2001:db8::1 a.corp https://[2001:db8::2] b.corp'), 'a.corp b.corp')
  t.is(labels('주소 10.0.0.21 10.0.0.22'), '주소')
  for (const text of ['web1 web2', '10.0.0.21 app.internal', '10.0.0.21 web1:80 http://web2']) t.is(labels(text), '')
})

test('bug: the title of a pasted column is found above names as well as above addresses', (t) => {
  const titled = [
    'Hostname web1 web2',
    'Server a.corp',
    '서버명 web1 web2',
    'Production a.corp:80 b.corp:80',
    'IP-Address web1',
  ]
  for (const text of [...titled, 'Addr. 10.0.0.21', 'No. 10.0.0.21 10.0.0.22', 'URL http://a http://b'])
    t.deepEqual(labelsIn(text.split(' ')), text.split(' ', 1), text)
  for (const text of [
    'server',
    'server:80 web2',
    'server1 server2',
    'blue green',
    'host.name b.corp',
    'web1 a.corp b.corp',
  ])
    t.deepEqual(labelsIn(text.split(' ')), [], text)
})

test('bug: a new member whose address is a range is refused, and a stored one blocks no change', (t) => {
  const result = validateInput({ pools: [{ name: 'a', members: [{ name: 'a', address: '10.0.0.21-22', port: 80 }] }] })
  if (!result.ok) return t.fail()
  t.like(submissionErrors(revisionOf(result.document)), [{ field: '/pools/0/members/0/address' }])
  t.deepEqual(submissionErrors(revisionOf(result.document), revisionOf(result.document)), [])
})
