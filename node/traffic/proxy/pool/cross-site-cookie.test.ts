/** A browser withholds a `SameSite=Lax` cookie from a cross-site POST, so over HTTPS the cookie has a second copy. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { cookieValue, persistenceSecret } from '../../../state/sessions/keys.ts'
import { Head } from '../http/message/head.ts'
import { persistencePlan } from '../route/persistence-plan.ts'
import { WorkerPersistence } from './persistence.ts'
import { Stick } from './stick.ts'

const secret = persistenceSecret('material', 'cluster')
const [a, b] = ['a', 'b'].map((member) => cookieValue(secret, 'web', member))
const lax = (value) => `id=${value}; Path=/; HttpOnly; SameSite=Lax; Secure`
const copy = (value) => `id.cross-site=${value}; Path=/; HttpOnly; SameSite=None; Secure`
const linesOf = (head) =>
  [...head.added.toString('latin1', 0, head.addedLength).matchAll(/Set-Cookie: (.*)/g)].map(([, line]) => line)

/** The pool as it is stored, with `sameSite: lax` filled in. */
function persistenceOf(cookie = {}) {
  const members = ['a', 'b'].map((name, at) => ({ name, address: '127.0.0.1', port: 1 + at }))
  const pools = [{ name: 'web', members, persistence: { type: 'cookie', cookieName: 'id', cookie } }]
  const [pool] = validateDocument({ haechi: 1, pools }).document.pools
  const plan = { name: 'web', members, persistence: persistencePlan(pool) }
  return new WorkerPersistence(secret, 0, () => undefined).equip({ plan }).persistence
}

/** One exchange, which member `b` serves. */
function exchange(cookies, { method = 'GET', site = 'same-origin', isTls = true, cookie = {} } = {}) {
  const persistence = persistenceOf(cookie)
  const bytes = Buffer.from(`${method} / HTTP/1.1\r\nHost: a\r\nCookie: ${cookies}\r\nSec-Fetch-Site: ${site}\r\n\r\n`)
  const [request, response, stick] = [new Head(), new Head(), new Stick()]
  request.parseRequest(bytes, 0, bytes.length, 10)
  persistence.read(stick, request, bytes)
  persistence.onResponse(stick, 1, response, isTls)
  return { named: stick.named, set: linesOf(response), forwarded: request.valueAt(1) }
}
const returning = { method: 'POST', site: 'cross-site' }

test('a new HTTPS visitor gets both cookies, also through a link on another site', (t) => {
  t.deepEqual(exchange('x=1').set, [lax(b), copy(b)])
  t.deepEqual(exchange('x=1', { site: 'cross-site' }).set, [lax(b), copy(b)])
  t.deepEqual(exchange('x=1', { method: 'POST' }).set, [lax(b), copy(b)])
  t.deepEqual(exchange('x=1', { isTls: false, cookie: { secure: 'always' } }).set, [lax(b), copy(b)])
})

test('bug: a cross-site POST with only the copy reaches its member', (t) => {
  t.deepEqual(exchange(`x=1; id.cross-site=${b}`, returning), { named: 1, set: [], forwarded: 'x=1' })
})

test('the member gets neither cookie, unless `toMember` is set', (t) => {
  const cookies = `id=${b}; x=1; id.cross-site=${b}; y=2`
  t.deepEqual(exchange(cookies), { named: 1, set: [], forwarded: 'x=1; y=2' })
  t.deepEqual(exchange(cookies, { cookie: { toMember: true } }), { named: 1, set: [], forwarded: cookies })
})

test('a visitor whose copy is missing or names another member stays, and gets the copy', (t) => {
  for (const cookies of [`id=${b}`, `id.cross-site=${a}; id=${b}`])
    t.like(exchange(cookies), { named: 1, set: [copy(b)] })
})

test('a cross-site POST without cookies does not overwrite the cookie that the browser may have withheld', (t) => {
  t.deepEqual(exchange('x=1', returning).set, [copy(b)])
})

test('a visitor who moves during a cross-site POST gets both cookies', (t) => {
  t.deepEqual(exchange(`id.cross-site=${a}`, returning).set, [lax(b), copy(b)])
})

test('plain HTTP gets one cookie, which browsers accept without Secure', (t) => {
  const plain = `id=${b}; Path=/; HttpOnly; SameSite=Lax`
  t.deepEqual(exchange('x=1', { isTls: false }).set, [plain])
  t.deepEqual(exchange('x=1', { isTls: false, ...returning }).set, [plain])
  t.deepEqual(exchange('x=1', { cookie: { secure: 'never' } }).set, [plain])
  t.deepEqual(exchange(`id=${b}`, { isTls: false }).set, [])
})

test('every other `sameSite` sets one cookie', (t) => {
  for (const sameSite of ['strict', 'none', 'unset'])
    t.regex(exchange('x=1', { ...returning, cookie: { sameSite } }).set.join('\n'), /^id=.*$/)
})

test('a visitor who leaves the pool loses both cookies', (t) => {
  const head = new Head()
  persistenceOf({ maxAge: '1h' }).expire(head, true)
  t.deepEqual(linesOf(head), [
    'id=; Path=/; HttpOnly; SameSite=Lax; Max-Age=0; Secure',
    'id.cross-site=; Path=/; HttpOnly; SameSite=None; Max-Age=0; Secure',
  ])
})
