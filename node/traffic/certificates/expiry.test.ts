/** Expiry warning times of one-year and short-lived certificates. */
import test from 'ava'
import { expiring } from './describe.ts'
import { daysLeft, expiryOf } from './expiry.ts'
import { makeCertificate } from './testing/chain.ts'

const dayMs = 86_400_000
const at = (lifeDays: number, leftDays: number): string =>
  expiryOf({ notBeforeEpochMs: -lifeDays * dayMs + leftDays * dayMs, notAfterEpochMs: leftDays * dayMs }, 0)

test('a one-year certificate warns 30 days before expiry, and is urgent at 7 days', (t) => {
  t.deepEqual(
    [31, 30.5, 29.9, 7.1, 6.9, 0.1, 0, -1].map((left) => at(365, left)),
    ['ok', 'ok', 'soon', 'soon', 'urgent', 'urgent', 'expired', 'expired'],
  )
})

test('a six-day certificate warns with a quarter of its lifetime left, and is urgent with a tenth', (t) => {
  t.deepEqual(
    [1.6, 1.4, 0.61, 0.59].map((left) => at(6, left)),
    ['ok', 'soon', 'soon', 'urgent'],
  )
})

test('a certificate with a future start date is not yet valid', (t) => {
  t.is(expiryOf({ notBeforeEpochMs: 10, notAfterEpochMs: 100 * dayMs }, 0), 'not-yet-valid')
  t.deepEqual(
    [1.5, 0.5, -0.5].map((left) => daysLeft(left * dayMs, 0)),
    [1, 0, -1],
  )
})

test('a chain whose intermediate expires first is reported with the subject of the intermediate', async (t) => {
  const issuer = await makeCertificate('intermediate', { ca: true, fromDays: -400, days: 3 })
  const leaf = await makeCertificate('shop', { issuer, fromDays: -100, days: 200 })
  const stored = { name: 'shop', kind: 'key-pair', chain: leaf.pem + issuer.pem, ocspResponse: new Uint8Array() }
  t.like(expiring([stored], Date.now()), [{ state: 'urgent', what: 'CN=intermediate' }])
})
