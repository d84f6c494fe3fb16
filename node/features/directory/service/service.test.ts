import test, { type ExecutionContext } from 'ava'
import type { ClusterServiceContext } from '../../../services/context.ts'
import { testContext } from '../../../services/testing/context.ts'
import type { StoredUser } from '../../../state/types.ts'
import { group, respond, secret, startServer } from '../testing/radius-server.ts'
import { Code } from '../../../base/radius/packet.ts'
import { DirectoryService } from './service.ts'

/** A node whose RADIUS server accepts every name. */
async function radiusNode(t: ExecutionContext, newUsers = ['*']) {
  const { host, port } = await startServer(t, (request) => [respond(request, Code.accept, [group('staff')])])
  const directory = {
    radius: {
      servers: [{ host, port }],
      secret,
      nasIdentifier: 'haechi',
      groupAttribute: 'Class',
      serverTimeout: '10s',
      newUsers,
    },
    roles: { administrator: ['staff'], operator: [], viewer: [] },
    maxUnverifiedTime: '1h',
  }
  const users: StoredUser[] = []
  const factors = new Map<string, object>()
  const state = {
    document: { directory },
    users,
    user: (name: string) => users.find((user) => user.name === name),
    secondFactor: (name: string) => factors.get(name),
    certificate: () => undefined,
  }
  const submit = ({ user }: { user: StoredUser }) => {
    users.push(user)
    return Promise.resolve({ ok: true, outcome: { code: 'ok' } })
  }
  /** What the node has stored but cannot apply without a quorum. */
  const unconfirmed = {}
  const cluster = { state: () => state, accessState: () => ({ ...state, ...unconfirmed }), submit }
  const context = { ...testContext(), cluster }
  const service = new DirectoryService(context as unknown as ClusterServiceContext)
  const signIn = async (typed: string) => (await service.signIn(service.nameOf(typed)!, 'password', host)).result
  return { service, users, factors, signIn, directory, unconfirmed }
}

test('adding or omitting a RADIUS realm does not avoid the second factor', async (t) => {
  const { factors, signIn } = await radiusNode(t)
  for (const name of ['kim', 'lee@example.com']) {
    t.is(await signIn(name), 'accepted')
    factors.set(`${name}@directory`, {})
  }
  for (const name of ['kim@example.com', 'kim@', 'LEE', 'lee@example']) t.is(await signIn(name), 'rejected', name)
  for (const name of ['KIM', 'lee@example.com', 'ki', 'kimberly']) t.is(await signIn(name), 'accepted', name)
})

test('once a RADIUS user has a second factor, only known and listed names sign in', async (t) => {
  const { factors, signIn } = await radiusNode(t, ['Dana'])
  for (const name of ['kim', 'lee']) t.is(await signIn(name), 'accepted')
  factors.set('kim@directory', {})
  t.is(await signIn('employee1042'), 'rejected')
  for (const name of ['kim', 'lee', 'dana']) t.is(await signIn(name), 'accepted', name)
})

test('a RADIUS user has no API tokens, and a session ends after maxUnverifiedTime', async (t) => {
  const { service, users, signIn } = await radiusNode(t)
  await signIn('kim')
  t.regex(service.refusal(users[0]!, undefined)!.text, /cannot own API tokens/)
  t.is(service.refusal(users[0]!, Date.now() - 50 * 60_000), undefined)
  t.regex(service.refusal(users[0]!, Date.now() - 61 * 60_000)!.text, /not confirmed/)
})

test('a stored but unconfirmed removal of a group mapping, or of the directory, counts', async (t) => {
  const { service, users, signIn, directory, unconfirmed } = await radiusNode(t)
  t.is(await signIn('kim'), 'accepted')
  unconfirmed.document = { directory: { ...directory, roles: { ...directory.roles, administrator: ['others'] } } }
  t.is(await signIn('kim'), 'rejected')
  unconfirmed.document = {}
  t.is(service.nameOf('kim'), undefined)
  t.regex(service.refusal(users[0]!, Date.now())!.text, /not confirmed/)
})
