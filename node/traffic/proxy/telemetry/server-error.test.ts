import test from 'ava'
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import { isRedirectOrRefusal, isServerError } from './server-error.ts'

test('5xx responses and failures of members are errors; what the client caused is not', (t) => {
  t.true(isServerError(500, -1, ''), "a member's 500")
  t.true(isServerError(503, -1, 'no-member-available'))
  t.true(isServerError(200, -1, 'member-closed'), 'a truncated response')
  t.true(isServerError(0, -1, 'member-connect-failed'), 'a TCP session')
  t.false(isServerError(404, -1, ''))
  t.false(isServerError(429, -1, 'rate-limited'))
  t.false(isServerError(200, -1, 'client-closed'))
})

test('gRPC calls are errors when their status is server-side', (t) => {
  t.deepEqual(
    grpcStatusNames.filter((_, status) => isServerError(200, status, '')),
    ['unknown', 'deadline-exceeded', 'unimplemented', 'internal', 'unavailable', 'data-loss'],
  )
  t.false(isServerError(400, grpcStatusNames.indexOf('internal'), 'bad-request'))
})

test('maintenance is no error, in HTTP, gRPC or TCP', (t) => {
  t.false(isServerError(503, -1, 'maintenance'))
  t.false(isServerError(200, grpcStatusNames.indexOf('unavailable'), 'maintenance'))
  t.false(isServerError(0, -1, 'maintenance'))
})

test('only a redirect or refusal of Haechi itself is left out of error rates', (t) => {
  t.true(isRedirectOrRefusal(308, '', false))
  t.true(isRedirectOrRefusal(403, '', false), 'a deny rule')
  t.true(isRedirectOrRefusal(200, 'rate-limited', false), 'a refused gRPC call')
  t.true(isRedirectOrRefusal(503, 'maintenance', false))
  t.false(isRedirectOrRefusal(302, '', true), 'the redirect of a member')
  t.false(isRedirectOrRefusal(404, '', true), 'the 404 of a member')
  t.false(isRedirectOrRefusal(200, '', false), 'a fixed response')
  t.false(isRedirectOrRefusal(0, '', false), 'a TCP session')
})
