import { mock } from 'node:test'
import test from 'ava'
import { linkedBudgets } from '../../services/budget/testing/nodes.ts'
import { Budgets } from '../budget/budget.ts'
import { type TokenCheck, TokenContact } from './token-contact.ts'

const passed = { result: 'responded', status: 400, cause: 'invalid_grant' } as const
const refused = { result: 'refused', status: 401, cause: 'invalid_client' } as const
const client = { issuer: 'https://sso.test', clientId: 'app', clientSecret: 'old' }
const hourMs = 3600_000
let nowMs: number = Date.UTC(2027, 0, 1)
mock.method(Date, 'now', () => nowMs)

/** After a login that failed in a way that its visitor could have caused. */
function inDoubt(budgets = new Budgets()): TokenContact {
  const contact = new TokenContact()
  contact.configure(budgets, 'sso', client)
  contact.failed('ambiguous', 'invalid_client', 'https://app/callback')
  return contact
}

const check = (contact: TokenContact, result: TokenCheck) => contact.checkIfNeeded(() => Promise.resolve(result))

test.serial('bug: an idle node’s passing check is no success that could end another node’s failure', async (t) => {
  const contact = inDoubt()
  t.truthy(await check(contact, passed))
  t.deepEqual([contact.isFailing, contact.lastSuccessEpochMs], [false, undefined])
})

test.serial('a passing check is a success after a refusal that a check has seen', async (t) => {
  const contact = inDoubt()
  await check(contact, refused)
  t.true(contact.isFailing)
  nowMs += 4 * hourMs
  await check(contact, passed)
  t.false(contact.isFailing)
  t.not(contact.lastSuccessEpochMs, undefined)
})

test.serial('an ambiguous refusal counts at once only for a refresh, or with a redirect URI that has worked', (t) => {
  const failsWith = (redirectUri?: string): boolean => {
    const contact = inDoubt()
    contact.succeeded('https://app/callback')
    contact.failed('ambiguous', 'invalid_client', redirectUri)
    return contact.isFailing
  }
  t.deepEqual([undefined, 'https://app/callback', 'https://other/callback'].map(failsWith), [true, true, false])
})

test.serial('three nodes check a wrong secret once in 4 hours, and a changed one at once', async (t) => {
  const nodes = linkedBudgets(3)
  const contacts = nodes.map((budgets) => inDoubt(budgets))
  let checks = 0
  for (const endMs = nowMs + 24 * hourMs; nowMs < endMs; nowMs += 60_000)
    for (const contact of contacts) if (await check(contact, refused)) checks++
  t.is(checks, 6)
  contacts[0]!.configure(nodes[0]!, 'sso', { ...client, clientSecret: 'new' })
  t.true(contacts[0]!.isFailing)
  await check(contacts[0]!, passed)
  t.false(contacts[0]!.isFailing)
})

test.serial('after a restart, a login brings the finding back although no check is allowed', async (t) => {
  const budgets = new Budgets()
  await check(inDoubt(budgets), refused)
  t.true(inDoubt(budgets).isFailing)
})
