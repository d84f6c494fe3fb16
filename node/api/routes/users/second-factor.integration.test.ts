/** Tests sign-in with authenticator codes and recovery codes. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateKeyPairSync } from 'node:crypto'
import { Secret, TOTP } from 'otpauth'
import { commandLevel } from '../../../state/level.ts'
import { codeLimits } from '../../auth/sign-in-limit.ts'
import { apiLimits } from '../../server.ts'
import { call, problemOf, test, type World } from '../../testing/api.ts'
import { passwords } from '../../testing/node.ts'
import type { SecondFactorOffer, SessionInfo, UserView } from '../../contract/types.ts'

test.beforeEach(async (t) => {
  const { node, directory } = t.context
  writeFileSync(
    join(directory, 'ca.key'),
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  )
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
})

const stepMs = 30_000
const signIn = (world: World, code?: string) =>
  call(world.api, 'POST', '/session', {
    body: { name: 'olga', password: passwords.operator, ...(code === undefined ? {} : { code }) },
  })

/** Adds a second factor to the operator. `code` takes a time step relative to now; step 0 is already used. */
async function enrol(world: World): Promise<{ secret: string; recoveryCodes: string[]; code(step: number): string }> {
  const token = await world.token('operator')
  const offered = (
    await call(world.api, 'POST', '/session/second-factor', { token, body: { password: passwords.operator } })
  ).body as SecondFactorOffer
  const app = new TOTP({ secret: Secret.fromBase32(offered.secret) })
  const code = (step: number) => app.generate({ timestamp: Date.now() + step * stepMs })
  const put = await call(world.api, 'PUT', '/session/second-factor', {
    token,
    body: { offer: offered.offer, code: code(0) },
  })
  if (put.status !== 200) throw new Error(put.text)
  return { secret: offered.secret, code, ...(put.body as { recoveryCodes: string[] }) }
}

test('enrolling a second factor needs the password and a code, and later sign-ins need a code', async (t) => {
  const world = t.context
  const token = await world.token('operator')
  const ask = (password: string) => call(world.api, 'POST', '/session/second-factor', { token, body: { password } })
  problemOf(t, await ask('not the password'), 401, 'wrong-credentials')
  const offer = (await ask(passwords.operator)).body as SecondFactorOffer
  const uri = new URL(offer.uri)
  t.is(`${uri.protocol}//${uri.host}`, 'otpauth://totp')
  t.is(uri.searchParams.get('secret'), offer.secret)
  t.is(world.node.state().secondFactor('olga'), undefined, 'nothing has changed yet')
  const put = (body: object, as = token) => call(world.api, 'PUT', '/session/second-factor', { token: as, body })
  const code = new TOTP({ secret: Secret.fromBase32(offer.secret) }).generate()
  problemOf(t, await put({ offer: offer.offer, code: code === '000000' ? '111111' : '000000' }), 401, 'wrong-code')
  problemOf(t, await put({ offer: offer.offer, code }, await world.token('viewer')), 400, 'invalid-request')
  t.is((await signIn(world)).status, 200)
  t.is((await put({ offer: offer.offer, code })).status, 200)
  t.like((await call(world.api, 'GET', '/session/second-factor', { token })).body, { recoveryCodesLeft: 10 })
  problemOf(t, await signIn(world), 401, 'second-factor-required')
  t.regex(problemOf(t, await signIn(world, code), 401, 'wrong-code').detail, /used already/)
  const users = (await call(world.api, 'GET', '/users', { token: await world.token('administrator') }))
    .body as UserView[]
  t.deepEqual(
    users.filter(({ secondFactor }) => secondFactor).map(({ name }) => name),
    ['olga'],
  )
})

test('authenticator and recovery codes work only once, also across nodes and restarts', async (t) => {
  const world = t.context
  const { code, recoveryCodes } = await enrol(world)
  const next = code(1)
  const answer = await signIn(world, `${next.slice(0, 3)} ${next.slice(3)}`)
  t.is(answer.status, 200, answer.text)
  t.is((await call(world.api, 'GET', '/status', { token: (answer.body as SessionInfo).token! })).status, 200)
  // Another API with the same replicated state, as on another node.
  await world.start()
  t.regex(problemOf(t, await signIn(world, next), 401, 'wrong-code').detail, /used already/)
  t.is((await signIn(world, recoveryCodes[0]!.toUpperCase())).status, 200)
  problemOf(t, await signIn(world, recoveryCodes[0]!), 401, 'wrong-code')
  t.is((await signIn(world, recoveryCodes[1]!)).status, 200)
  t.is(world.node.state().secondFactor('olga')!.recoveryHashes.length, 8)
  t.true(
    world.node
      .state()
      .audit(undefined, 20)
      .some(({ action, detail }) => action === 'session.sign-in-failed' && detail === 'right password, wrong code'),
  )
})

test('only one of many concurrent sign-ins with the same code succeeds', async (t) => {
  const world = t.context
  const { code } = await enrol(world)
  const one = code(1)
  const answers = await Promise.all([1, 2, 3, 4].map(() => signIn(world, one)))
  t.deepEqual(answers.map(({ status }) => status).toSorted(), [200, 401, 401, 401])
})

test('without a quorum, an authenticator code works once and recovery codes are refused', async (t) => {
  const world = t.context
  const { code, recoveryCodes } = await enrol(world)
  world.node.refusal = { code: 'no-leader', retrySafe: true }
  const one = code(1)
  t.is((await signIn(world, one)).status, 200)
  problemOf(t, await signIn(world, one), 401, 'wrong-code')
  problemOf(t, await signIn(world, recoveryCodes[0]!), 503, 'no-quorum')
  world.node.refusal = undefined
  t.is((await signIn(world, recoveryCodes[0]!)).status, 200, 'it is still good')
})

test('code guesses are rate-limited, and a sign-in without a code does not reset the limit', async (t) => {
  const world = t.context
  await world.start({ ...apiLimits, codes: { ...codeLimits, firstDelayMs: 600_000 } })
  const { code, recoveryCodes } = await enrol(world)
  const right = [code(-1), code(0), code(1), code(2)]
  const wrong = ['000000', '111111', '222222', '333333', '444444'].find((text) => !right.includes(text))!
  for (let count = 0; count < codeLimits.freePerPair; count++) {
    problemOf(t, await signIn(world, wrong), 401, 'wrong-code')
    problemOf(t, await signIn(world), 401, 'second-factor-required')
  }
  const refused = await signIn(world, wrong)
  problemOf(t, refused, 429, 'too-many-requests')
  t.true(Number(refused.headers.get('retry-after')) > 1)
  t.is((await signIn(world, recoveryCodes[0]!)).status, 429, 'also for the right one')
})

test('a second factor is removed with the password or by an administrator, and blocks Basic access to metrics', async (t) => {
  const world = t.context
  await enrol(world)
  const token = await world.token('operator')
  const basic = () =>
    call(world.api, 'GET', '//metrics', {
      headers: { authorization: `Basic ${Buffer.from(`olga:${passwords.operator}`).toString('base64')}` },
    })
  problemOf(t, await basic(), 401, 'second-factor-required')
  problemOf(
    t,
    await call(world.api, 'POST', '/session/second-factor/remove', { token, body: { password: 'wrong wrong' } }),
    401,
    'wrong-credentials',
  )
  t.is(
    (await call(world.api, 'POST', '/session/second-factor/remove', { token, body: { password: passwords.operator } }))
      .status,
    204,
  )
  t.is((await signIn(world)).status, 200)
  t.is((await basic()).status, 200)
  await enrol(world)
  t.is(
    (await call(world.api, 'DELETE', '/users/olga/second-factor', { token: await world.token('administrator') }))
      .status,
    204,
  )
  problemOf(
    t,
    await call(world.api, 'DELETE', '/users/olga/second-factor', { token: await world.token('administrator') }),
    404,
    'not-found',
  )
  t.is((await signIn(world)).status, 200)
})

test('neither the secret nor a code is in a log, a command or a response', async (t) => {
  const world = t.context
  const { secret, code, recoveryCodes } = await enrol(world)
  const used = code(1)
  await signIn(world, used)
  const administrator = await world.token('administrator')
  const texts = [
    world.log.join(''),
    JSON.stringify(world.node.commands),
    (await call(world.api, 'GET', '/users', { token: administrator })).text,
    (await call(world.api, 'GET', '/audit', { token: administrator })).text,
  ]
  const bytes = Secret.fromBase32(secret)
  for (const text of texts)
    for (const word of [secret, bytes.hex, used, ...recoveryCodes]) t.false(text.includes(word), word)
  const snapshot = Buffer.concat([...world.node.state().snapshot()])
  t.false(snapshot.includes(Buffer.from(bytes.bytes)))
})
