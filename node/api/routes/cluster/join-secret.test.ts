import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { decodeJoinToken } from '../../../../consensus/identity/token.ts'
import type { JoinSecretMade } from '../../contract/types.ts'
import {
  joinKey,
  joinSecretBegins,
  keepJoinKey,
  makeSecretRequest,
  openToken,
} from '../../../cluster/membership/join-secret.ts'
import { call, problemOf, test, type World } from '../../testing/api.ts'
import { clusterId } from '../../testing/node.ts'

const secret = '9f86d081884c7d659a2feaa0c55ad015'
const key = joinKey(secret)
const system = { name: 'system', from: '', node: 'n1' }

/** Sets up the join secret as `initNode` does. */
async function withSecret({ directory, node }: World): Promise<void> {
  await keepJoinKey(directory, secret, clusterId)
  await node.submit({ kind: 'audit', actor: system, action: joinSecretBegins, detail: '' })
}

const ask = (world: World, body: unknown) => call(world.api, 'POST', '/nodes/secret/join', { body })

test('a machine with the secret gets a token, the same one when it asks again; nothing secret is in the log', async (t) => {
  await withSecret(t.context)
  const request = makeSecretRequest(key, 'node2', 'witness')
  const answer = await ask(t.context, request)
  t.is(answer.status, 200, answer.text)
  const token = openToken(key, request, (answer.body as { sealed: string }).sealed)!
  const decoded = decodeJoinToken(token)
  t.true(decoded.ok)
  const again = await ask(t.context, request)
  t.is(openToken(key, request, (again.body as { sealed: string }).sealed), token)
  const made = t.context.node.commands.filter(({ kind }) => kind === 'token-create')
  t.like(made[0], { role: 'witness', actor: { name: 'join-secret', from: '127.0.0.1' } })
  t.is(new Set(made.map((command) => (command as { secretHash: string }).secretHash)).size, 1)
  if (decoded.ok)
    t.false((JSON.stringify(t.context.node.commands) + t.context.log.join()).includes(decoded.content.secret))
})

test('a wrong join secret, a tampered request and a flood of requests get no token', async (t) => {
  await withSecret(t.context)
  problemOf(t, await ask(t.context, makeSecretRequest(joinKey('another'), 'node2', 'node')), 403, 'wrong-secret')
  problemOf(
    t,
    await ask(t.context, { ...makeSecretRequest(key, 'node2', 'witness'), role: 'node' }),
    403,
    'wrong-secret',
  )
  problemOf(t, await ask(t.context, { name: 'node2' }), 400, 'invalid-request')
  const answers = []
  for (let index = 0; index < 12; index++)
    answers.push(await ask(t.context, makeSecretRequest(joinKey('another'), 'node2', 'node')))
  problemOf(t, answers.at(-1)!, 429, 'too-many-requests')
  t.is(t.context.node.commands.filter(({ kind }) => kind === 'token-create').length, 0)
})

test('an administrator revokes the join secret, which deletes its key', async (t) => {
  const { api, directory } = t.context
  const token = await t.context.token('administrator')
  problemOf(t, await ask(t.context, makeSecretRequest(key, 'node2', 'node')), 409, 'joining-closed')
  await keepJoinKey(directory, secret, clusterId)
  problemOf(t, await ask(t.context, makeSecretRequest(key, 'node2', 'node')), 503, 'not-ready')
  t.true(existsSync(join(directory, 'join-secret.json')), 'a node that does not know its log yet throws nothing away')
  await withSecret(t.context)
  t.like((await call(api, 'GET', '/nodes/secret', { token })).body, { open: true })
  t.is((await call(api, 'DELETE', '/nodes/secret', { token })).status, 204)
  t.deepEqual((await call(api, 'GET', '/nodes/secret', { token })).body, { open: false, untilEpochMs: 0 })
  problemOf(t, await ask(t.context, makeSecretRequest(key, 'node2', 'node')), 409, 'joining-closed')
  t.false(existsSync(join(directory, 'join-secret.json')))
})

test('the join secret of a former cluster is refused', async (t) => {
  await withSecret(t.context)
  await keepJoinKey(t.context.directory, secret, '00000000-5a0e-4c1d-9d35-0a4b9c1d2e3f')
  problemOf(t, await ask(t.context, makeSecretRequest(key, 'node2', 'node')), 409, 'joining-closed')
})

test('the join secret expires after a day', async (t) => {
  await withSecret(t.context)
  // The same log, read a day later.
  const reader = t.context.node.state()
  const auditSince = reader.auditSince.bind(reader)
  reader.auditSince = (...query) =>
    auditSince(...query).map((entry) => ({ ...entry, atEpochMs: entry.atEpochMs - 24 * 3600_000 - 1 }))
  problemOf(t, await ask(t.context, makeSecretRequest(key, 'node2', 'node')), 409, 'joining-closed')
})

test('an administrator’s join secret works beside the seed’s, and both are revoked together', async (t) => {
  await withSecret(t.context)
  const { api } = t.context
  const token = await t.context.token('administrator')
  const invite = async (): Promise<JoinSecretMade> => {
    const answer = await call(api, 'POST', '/nodes/secret', { token, body: { minutes: 10 } })
    t.is(answer.status, 201, answer.text)
    return answer.body as JoinSecretMade
  }
  problemOf(
    t,
    await call(api, 'POST', '/nodes/secret', { token: await t.context.token('operator'), body: {} }),
    403,
    'forbidden',
  )
  const first = await invite()
  t.regex(first.secret, /^([a-km-np-z2-9]{5}-){5}[a-km-np-z2-9]$/)
  t.regex(first.address, /:\d+$/)
  t.is((await ask(t.context, makeSecretRequest(joinKey(first.secret), 'node2', 'node'))).status, 200)
  t.is((await ask(t.context, makeSecretRequest(key, 'node3', 'node'))).status, 200, 'the seed is good as well')
  const second = await invite()
  problemOf(t, await ask(t.context, makeSecretRequest(joinKey(first.secret), 'node2', 'node')), 403, 'wrong-secret')
  t.is((await ask(t.context, makeSecretRequest(joinKey(second.secret), 'node2', 'node'))).status, 200)
  t.false((JSON.stringify(t.context.node.commands) + t.context.log.join()).includes(second.secret))
  t.is((await call(api, 'DELETE', '/nodes/secret', { token })).status, 204)
  problemOf(t, await ask(t.context, makeSecretRequest(joinKey(second.secret), 'node2', 'node')), 409, 'joining-closed')
  t.false(existsSync(join(t.context.directory, 'join-invitation.json')))
})
