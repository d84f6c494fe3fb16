/** When a session, its pass and its CSRF token are valid. */
import test from 'ava'
import { decodeJwt, SignJWT, UnsecuredJWT } from 'jose'
import { SignedSessions } from './signed-session.ts'

const startMs = 1_800_000_000_000
const hourMs = 3600_000
const key = Buffer.alloc(32, 1)
const user = { name: 'olga', role: 'operator', generation: 5 }

async function signedIn() {
  const world = {
    nowMs: startMs,
    ended: new Set(),
    secrets: { sessionKey: key.toString('base64url') },
    clusterId: 'cluster',
    stored: user,
    user: (name) => (name === 'olga' ? world.stored : undefined),
  }
  const record = { hasEnded: (id) => world.ended.has(id) }
  const sessions = new SignedSessions(
    () => world,
    record,
    () => world.nowMs,
  )
  const { session, token } = await sessions.issue(user)
  return { world, sessions, session, token, pass: await sessions.pass(session, '192.0.2.1') }
}

for (const [title, change] of Object.entries({
  'twelve hours': (world) => (world.nowMs += 12 * hourMs),
  'a sign-out': (world, { id }) => world.ended.add(id),
  'the removal of its user': (world) => (world.stored = undefined),
  'a higher generation': (world) => (world.stored = { ...user, generation: 6 }),
  'a lower generation': (world) => (world.stored = { ...user, generation: 4 }),
  'a suspension of sign-ins at its time': (world) => (world.isSuspended = (_user, atMs) => atMs === startMs),
}))
  test(`a session, its pass and its open connections end with ${title}`, async (t) => {
    const { world, sessions, session, token, pass } = await signedIn()
    t.deepEqual(await sessions.verify(token), { session, user })
    change(world, session)
    t.is(await sessions.verify(token), undefined)
    t.is(await sessions.proceed(pass, '192.0.2.1'), undefined)
    t.is(sessions.current(session), undefined)
  })

test('a session is valid until just before its twelfth hour ends, with the current role', async (t) => {
  const { world, sessions, token } = await signedIn()
  world.nowMs += 12 * hourMs - 1
  world.stored = { ...user, role: 'viewer' }
  t.is((await sessions.verify(token)).user.role, 'viewer')
})

test('a token counts only with the key, algorithm, issuer and audience of this cluster, and all claims', async (t) => {
  const { sessions, token } = await signedIn()
  const claims = decodeJwt(token)
  const sign = (changes, alg = 'HS256', secret = key) =>
    new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg }).sign(secret)
  t.truthy(await sessions.verify(await sign({})))
  for (const [title, other] of Object.entries({
    key: await sign({}, 'HS256', Buffer.alloc(32, 2)),
    algorithm: await sign({}, 'HS512'),
    unsigned: new UnsecuredJWT(claims).encode(),
    issuer: await sign({ iss: 'other' }),
    audience: await sign({ aud: 'other' }),
    generation: await sign({ gen: undefined }),
    id: await sign({ jti: undefined }),
    expiry: await sign({ exp: undefined }),
    length: await sign({ padding: 'a'.repeat(2048) }),
  }))
    t.is(await sessions.verify(other), undefined, title)
})

test('without a key of 256 bits, no session is issued or accepted', async (t) => {
  const { world, sessions, token } = await signedIn()
  for (const secrets of [undefined, { sessionKey: key.subarray(1).toString('base64url') }]) {
    world.secrets = secrets
    t.is(await sessions.issue(user), undefined)
    t.is(await sessions.verify(token), undefined)
  }
})

test('a pass works for 90 s from its address, and does not extend the session', async (t) => {
  const { world, sessions, session, pass } = await signedIn()
  t.is(await sessions.proceed(pass, '192.0.2.2'), undefined)
  world.nowMs += 89_999
  const continued = await sessions.proceed(pass, '192.0.2.1')
  t.deepEqual(continued.session, session)
  t.deepEqual((await sessions.verify(continued.token)).session, session)
  world.nowMs++
  t.is(await sessions.proceed(pass, '192.0.2.1'), undefined)
})

test('a pass is no session token, and a session token is no pass', async (t) => {
  const { sessions, token, pass } = await signedIn()
  t.is(await sessions.verify(pass), undefined)
  t.is(await sessions.proceed(token, '192.0.2.1'), undefined)
})

test('a CSRF token belongs to one session and one cluster, and must be whole', async (t) => {
  const { world, sessions, session } = await signedIn()
  const right = sessions.csrfToken(session)
  const ofOther = sessions.csrfToken((await sessions.issue(user)).session)
  t.true(sessions.csrfTokenMatches(session, right))
  for (const wrong of [undefined, '', right.slice(0, -1), `${right}a`, ofOther])
    t.false(sessions.csrfTokenMatches(session, wrong))
  world.secrets = { sessionKey: Buffer.alloc(32, 2).toString('base64url') }
  t.false(sessions.csrfTokenMatches(session, right))
})
