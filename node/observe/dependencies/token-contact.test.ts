import test from 'ava'
import { TokenContact } from './token-contact.ts'

const passed = { result: 'responded', status: 400, cause: 'invalid_grant' } as const

test('bug: an idle node’s passing check is no success that could end another node’s failure', (t) => {
  const contact = new TokenContact()
  contact.checked(passed)
  t.is(contact.lastSuccessEpochMs, undefined)
})

test('a passing check is a success after a refusal that a check has seen', (t) => {
  const contact = new TokenContact()
  contact.checked({ result: 'refused', status: 401, cause: 'invalid_client' })
  t.true(contact.isFailing)
  contact.checked(passed)
  t.false(contact.isFailing)
  t.not(contact.lastSuccessEpochMs, undefined)
})
