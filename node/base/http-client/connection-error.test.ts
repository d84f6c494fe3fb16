import test from 'ava'
import { explainConnectionError } from './connection-error.ts'

test('a reset inside a response, or over TLS, gets no advice to use TLS', (t) => {
  const reset = (message: string): Error => Object.assign(new Error(message), { code: 'ECONNRESET' })
  t.is(explainConnectionError(reset('aborted'), true), undefined)
  t.is(explainConnectionError(reset('socket hang up')), undefined)
})
