/** The console's handling of members with DNS names. */
import test from 'ava'
import type { Member, MemberView } from '../../../../node/api/contract/types.ts'
import { isHost } from './checks.ts'
import { discoveredOf, liveMembersOf, withMemberField, withMemberState } from './discovered.ts'
import { newMember, newPool } from './operations.ts'

const app: Member = { ...newMember('app'), address: 'app.internal', port: 80 }
const live = ['app@10.0.0.1', 'app-2', 'app-2@10.0.0.3'].map(
  (name) => ({ name, address: '10.0.0.1', port: 80 }) as MemberView,
)

test('a member address may be a DNS name, but not a mistyped IP address', (t) => {
  for (const good of ['10.0.0.1', '::1', 'App.internal.', '_http._tcp.app.internal']) t.true(isHost(good), good)
  for (const bad of ['10.0.0.256', '10.1', 'a..b', 'app:80', '-a']) t.false(isHost(bad), bad)
})

test('one discovered member is drained by an override, and stays listed after it has left DNS', (t) => {
  const pool = { ...newPool('web'), members: [app] }
  const drained = withMemberState(pool, 'app@10.0.0.2', 'drain')
  t.deepEqual(
    liveMembersOf('app', live).map(({ name }) => name),
    ['app@10.0.0.1'],
  )
  t.deepEqual(
    discoveredOf(drained.members[0]!, live).map(({ name, address, state }) => [name, address, state]),
    [
      ['app@10.0.0.1', '10.0.0.1', 'enabled'],
      ['app@10.0.0.2', '', 'drain'],
    ],
  )
  t.deepEqual(withMemberState(drained, 'app@10.0.0.2', 'enabled'), pool)
  t.deepEqual(withMemberField(drained.members[0]!, 'name', 'api').overrides, [{ name: 'api@10.0.0.2', state: 'drain' }])
  t.deepEqual(withMemberField(drained.members[0]!, 'address', '_a._tcp.b'), { ...app, address: '_a._tcp.b', port: 0 })
})
