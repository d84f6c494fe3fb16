import test from 'ava'
import { emptyScore, isFlawless, record, scoreSummary } from './score.ts'

const request = { habit: 'download', bytes: 100, previousMs: 0, sentMs: 0, doneMs: 10, mayResend: true }

test('a response that ends early without an error is cut, and its group is the worst-served', (t) => {
  const [near, far] = [emptyScore('near', 'HTTP/2'), emptyScore('far', 'HTTP/2')]
  for (const score of [near, near, far]) record(score, request, { bytes: 100 })
  t.true(isFlawless([near, far]))
  record(far, request, { bytes: 99 })
  t.is(
    scoreSummary([near, far]),
    '0 failed, 1 cut, 3 complete, 0 sent again; the worst-served group (far, HTTP/2) lost 50.0 %',
  )
})

test('only an unprocessed request with attempts left is sent again', (t) => {
  const score = emptyScore('far', 'gRPC')
  const refused = { bytes: 0, error: 'refused', isUnprocessed: true }
  t.is(record(score, request, refused), 'resend')
  t.is(record(score, { ...request, mayResend: false }, refused), 'done')
  t.is(record(score, request, { bytes: 0, error: 'reset' }), 'done')
  t.deepEqual([score.resent, score.failures.length], [1, 2])
})

test('a group without any response fails the run', (t) => {
  t.false(isFlawless([emptyScore('far', 'HTTP/3')]))
})
