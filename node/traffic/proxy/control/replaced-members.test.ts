/** Members that replace others in one revision. */
import test from 'ava'
import { TestProxy } from '../testing/proxy.ts'

test('bug: a member drains only once the workers know the new member that replaces it', async (t) => {
  const seen: string[] = []
  const note = (): unknown => seen.push(proxy.proxy.members()[0]!.health)
  const proxy: TestProxy = await TestProxy.start(1, { onDocument: note })
  t.teardown(() => proxy.stop())
  const withStates = (...states: string[]): unknown =>
    proxy.document(
      states.map((_state, at) => 9001 + at),
      { member: (at) => ({ state: states[at] }) },
    )
  await proxy.apply(withStates('enabled'))
  seen.length = 0
  await proxy.apply(withStates('drain', 'enabled'))
  note()
  t.deepEqual(seen, ['up', 'draining'])
})

test('bug: a member that was down when it was removed is not down when its name returns', async (t) => {
  const proxy = await TestProxy.start(1)
  t.teardown(() => proxy.stop())
  const both = await proxy.apply(proxy.document([9001, 9002]))
  proxy.proxy.setMemberHealth('web', 'm2', 'down')
  await proxy.apply(proxy.document([9001]))
  await proxy.proxy.apply(100, both)
  t.is(proxy.proxy.members()[1]!.health, 'checking')
})
