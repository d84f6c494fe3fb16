/** The inserted persistence cookie names a member only if this cluster signed it for this pool. */
import test from 'ava'
import { cookieValue, hashKey, persistenceSecret } from '../../../state/sessions/keys.ts'
import { Head } from '../http/message/head.ts'
import { WorkerPersistence } from './persistence.ts'

const secret = persistenceSecret('material', 'cluster')
const otherSecret = persistenceSecret('material', 'other')
const valid = cookieValue(secret, 'web', 'b')

function persistenceOf(settings = {}, restored = []) {
  const worker = new WorkerPersistence(secret, 0, () => undefined)
  worker.restored.use(restored.map((one) => Buffer.from(one).toString('base64')))
  const persistence = { type: 'cookie', cookieName: 'id', attributes: '; HttpOnly', secure: 'auto', ...settings }
  return worker.equip({ plan: { name: 'web', members: [{ name: 'a' }, { name: 'b' }], persistence } }).persistence
}

function read(cookies, persistence = persistenceOf()) {
  const [head, bytes] = [new Head(), Buffer.from(`GET / HTTP/1.1\r\nHost: a\r\nCookie: ${cookies}\r\n\r\n`)]
  head.parseRequest(bytes, 0, bytes.length, 10)
  const stick = { named: -1, reset: () => undefined }
  persistence.read(stick, head, bytes)
  return { member: stick.named, forwarded: head.valueAt(1) }
}

test('a valid cookie names its member, also among others', (t) => {
  for (const cookies of [`id=${valid}`, `a=1; id=${valid}; b=2`, `id=wrong; id=${valid}`]) t.is(read(cookies).member, 1)
})

test('a cookie that differs in any character, its length, name, pool or secret names no member', (t) => {
  const changed = [...valid].map((char, at) => valid.slice(0, at) + (char === 'A' ? 'B' : 'A') + valid.slice(at + 1))
  const foreign = [
    cookieValue(secret, 'other', 'b'),
    cookieValue(otherSecret, 'web', 'b'),
    cookieValue(secret, 'we', 'bb'),
  ]
  for (const value of [...changed, ...foreign, `${valid}A`, valid.slice(0, -1), ''])
    t.is(read(`id=${value}`).member, -1, value)
  for (const name of ['xid', 'idx', 'ID']) t.is(read(`${name}=${valid}`).member, -1, name)
})

test("a restored cluster's cookie counts only in its own pool", (t) => {
  const memberOf = (pool) => read(`id=${cookieValue(otherSecret, pool, 'b')}`, persistenceOf({}, [otherSecret])).member
  t.deepEqual([memberOf('web'), memberOf('other')], [1, -1])
})

test('a cookie that is to be removed does not reach the member', (t) => {
  t.deepEqual(read(`a=1; id=${valid}; b=2; id=x`, persistenceOf({ removed: true })), {
    member: 1,
    forwarded: 'a=1; b=2',
  })
})

test('the cookie is set when the member changes, and is Secure as configured', (t) => {
  const added = (secure, isTls, stick = { named: 0 }) => {
    const head = new Head()
    persistenceOf({ secure }).onResponse(stick, 1, head, isTls)
    return head.added.toString('latin1', 0, head.addedLength)
  }
  const [plain, secure] = ['', '; Secure'].map((end) => `Set-Cookie: id=${valid}; HttpOnly${end}\r\n`)
  t.deepEqual(
    [added('auto', false), added('auto', true), added('always', false), added('never', true)],
    [plain, secure, secure, plain],
  )
  t.deepEqual([added('auto', true, { named: 1 }), added('auto', true, { named: 0, stays: true })], ['', ''])
})

test('the keys of the session table differ by secret, pool and type', (t) => {
  const keys = [
    hashKey(secret, 'web', 'header'),
    hashKey(secret, 'web', 'app-cookie'),
    hashKey(secret, 'other', 'header'),
    hashKey(otherSecret, 'web', 'header'),
    hashKey(persistenceSecret('other', 'cluster'), 'web', 'header'),
  ]
  t.is(new Set(keys.map(String)).size, keys.length)
})
