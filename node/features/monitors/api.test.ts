/** Which monitors the API accepts, and from whom. */
import test from 'ava'
import { monitorsRules } from './rules.ts'
import { documentWith } from './testing/documents.ts'
import { authorize } from '../../changes/authorization/authorize.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const secrets = [{ name: 'key', secret: 'hunter2' }]

test('invalid settings are refused at their field', (t) => {
  const cases = {
    url: { url: 'https://user:password@shop.test/' },
    interval: { interval: '1s' },
    timeout: { timeout: '21s' },
    target: { target: '101%' },
    'steps/0/path': { secrets, steps: [{ path: '/?key=${key}' }] },
    'steps/0/body': { steps: [{ body: '${late}', capture: [{ name: 'late', field: 'a' }] }] },
    'steps/0/rejectText': { steps: [{ method: 'HEAD', rejectText: 'Error' }] },
    'steps/0/headers/0/name': { steps: [{ headers: [{ name: 'Host', value: 'a' }] }] },
  }
  for (const [field, monitor] of Object.entries(cases))
    t.throws(() => documentWith(monitor), { message: `/monitors/0/${field}` })
  for (const monitor of [{ listener: 'gone' }, { url: 'http://shop.test:81/' }, { url: 'https://shop.test:8080/' }])
    t.like(monitorsRules.submissionErrors!(documentWith(monitor)), [{ field: '/monitors/0/listener' }])
})

test('operators change only monitors that have a listener and no secrets', (t) => {
  const may = (before: object, after: object): boolean =>
    authorize({ role: 'operator' }, revisionOf(documentWith(before)), revisionOf(documentWith(after))) === undefined
  t.true(may({}, { interval: '5m' }))
  t.false(may({}, { listener: undefined }))
  t.false(may({}, { secrets }))
  t.false(may({ secrets }, { secrets, url: 'http://www.shop.test:8080/' }))
})
