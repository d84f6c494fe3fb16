/** The example of noted dates, and the entries that follow from the replicated state. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { stageOf } from '../../observe/dependencies/warning.ts'
import { secretDateFinder } from '../../services/expiry/secrets.ts'
import { storeEntries, tokenEntries } from '../../services/expiry/stored.ts'
import { dayMs, makeCertificate, makeRevocations } from '../../traffic/certificates/testing/chain.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const example = parse(readFileSync(join(import.meta.dirname, '../../../docs/examples/secret-dates.yaml'), 'utf8'))
const path = 'outboundProxy/password'
const datesOf = (change: object) =>
  atOnce(
    secretDateFinder(undefined)({
      active: revisionOf(validateDocument({ ...example, ...change }).document),
      provider: undefined,
    }),
  )

test('a noted date becomes an entry, and is reported as unmatched once its secret is gone', (t) => {
  const entries = [{ kind: 'secret', name: path, deadline: { endEpochMs: Date.UTC(2031, 5, 30) } }]
  t.like(datesOf({}), { entries })
  t.deepEqual(datesOf({}).unmatched, [])
  t.like(datesOf({ outboundProxy: undefined }), { entries, unmatched: [path] })
})

test('bug: the noted date of a provider’s secret names the sites that use the provider', (t) => {
  const oidc = ['other', 'sso'].map((name) => ({
    name,
    issuer: 'https://id.test',
    clientId: name,
    clientSecret: 'secret',
    callbackPath: `/${name}/callback`,
    logoutPath: `/${name}/logout`,
  }))
  const { entries } = datesOf({
    authProviders: { oidc },
    sites: oidc.map(({ name }) => ({ name, hosts: [`${name}.test`], auth: { provider: name } })),
    secretDates: [{ path: 'authProviders/oidc/sso/clientSecret', expires: '2031-06-30' }],
  })
  t.deepEqual(entries[0]!.affects!(), { sites: ['sso.test'], listeners: [], pools: [] })
})

test('only real days are accepted, and one for each secret', (t) => {
  const fieldOf = (...dates: string[]) =>
    validateDocument({ ...example, secretDates: dates.map((expires) => ({ path, expires })) }).problems?.[0]?.field
  for (const date of ['2028-02-29', '2027-12-31', '2027-04-30']) t.is(fieldOf(date), undefined, date)
  for (const date of [
    '2027-02-29',
    '2100-02-29',
    '2027-04-31',
    '2027-13-01',
    '30.06.2027',
    '2027-6-3',
    '2027-06-30\n',
    '',
  ])
    t.is(fieldOf(date), '/secretDates/0/expires', date)
  t.is(fieldOf('2027-06-30', '2027-07-30'), '/secretDates/1/path')
})

test('a secret that is a JWT shows its own date, unless that is not a time', (t) => {
  const endsOf = (exp: unknown) => {
    const password = `eyJhIjoxfQ.${Buffer.from(JSON.stringify({ exp })).toString('base64url')}.c2ln`
    const { entries } = datesOf({ secretDates: [], outboundProxy: { ...example.outboundProxy, password } })
    return entries.map(({ deadline }) => deadline!.endEpochMs)
  }
  t.deepEqual([1_900_000_000, 1e300, 'soon', undefined].map(endsOf), [[1_900_000_000_000], [], [], []])
})

test('bug: an API token warns while it is in use, at least a day ahead', (t) => {
  const stage = (lifeDays: number, leftDays: number, usedDaysAgo: number | undefined) => {
    const now = 1000 * dayMs
    const expiresEpochMs = now + leftDays * dayMs
    const usedEpochMs = usedDaysAgo === undefined ? 0 : now - usedDaysAgo * dayMs
    const token = {
      owner: 'admin',
      name: 'hook',
      createdEpochMs: expiresEpochMs - lifeDays * dayMs,
      expiresEpochMs,
      usedEpochMs,
    }
    const { deadline } = tokenEntries([token], now)[0]!
    return deadline!.silence ?? stageOf(deadline!, now)
  }
  t.deepEqual([stage(90, 13, 60), stage(1, 1, 0), stage(90, -1, 2)], ['warning', 'warning', 'expired'])
  t.deepEqual([stage(90, 13, undefined), stage(365, 13, 101), stage(90, -8, 9)], ['unused', 'unused', 'unused'])
})

test('a bundle ends with its next CA that has no successor, and its lists with the first issuer that lacks one', async (t) => {
  const [old, renewed, other] = await Promise.all([
    makeCertificate('a', { ca: true, days: 5 }),
    makeCertificate('a', { ca: true, days: 900 }),
    makeCertificate('b', { ca: true, days: 50 }),
  ])
  const lists = [makeRevocations(renewed, [], 1), makeRevocations(renewed, [], 9), makeRevocations(other, [], 7)]
  const revocations = (await Promise.all(lists)).join('')
  const certificates = [{ kind: 'authority', name: 'ca', certificates: old.pem + renewed.pem + other.pem, revocations }]
  const { document } = validateDocument({ haechi: 1 })
  const daysAt = (day: number, provider?: object) =>
    atOnce(
      storeEntries({ certificates, active: revisionOf(document), provider }, () => undefined, Date.now() + day * dayMs),
    ).map(
      ({ kind, deadline }) => `${kind} ${deadline!.silence ?? Math.round((deadline!.endEpochMs - Date.now()) / dayMs)}`,
    )
  const provider = { settings: '{"authority":"ca"}' }
  t.deepEqual(daysAt(0), ['authority unused', 'revocation-list unused'])
  t.deepEqual(daysAt(0, provider), ['authority 50', 'revocation-list 7'])
  t.deepEqual(daysAt(51, provider), ['authority 900', 'revocation-list 7'])
  const mayBeUnusedAt = (day: number) =>
    atOnce(
      storeEntries(
        { certificates: structuredClone(certificates), active: revisionOf(document) },
        () => undefined,
        Date.now() + day * dayMs,
      ),
    )[0]!.deadline!.mayBeUnused
  t.deepEqual([0, 51].map(mayBeUnusedAt), [true, undefined])
})
