/** Concurrent callers of one credential. `operations/alarms/refusals.test.ts` follows a credential through a day. */
import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import { Budgets } from './budget.ts'
import { BudgetGate } from './gate.ts'

const call = { service: 'https://service.test', credential: 'secret' }

test('ten callers at once cause two refusals, and all get the cause', async (t) => {
  const gate = new BudgetGate(new Budgets())
  const refuse = (): Promise<{ ok: boolean; refusal: string }> => turn({ ok: false, refusal: 'HTTP 401' })
  const results = await Promise.all(Array.from({ length: 10 }, () => gate.run(call, refuse)))
  const reasons = results.flatMap((result) => ('isHeld' in result ? [result.reason.text] : []))
  t.is(reasons.length, 8)
  for (const reason of reasons) t.regex(reason, /^HTTP 401; the credential was refused/)
})

test('attempts that throw do not block later ones', async (t) => {
  const gate = new BudgetGate(new Budgets())
  await Promise.all([1, 2, 3].map(() => t.throwsAsync(gate.run(call, () => Promise.reject(new Error('broken'))))))
  t.deepEqual(await gate.run(call, async () => ({ ok: true })), { ok: true })
})
