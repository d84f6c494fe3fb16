/** The route that switches the active member. */
import { call, test } from '../../api/testing/api.ts'
import { selectionsOf } from '../../state/active-members.ts'
import { SingleActiveService } from './service/service.ts'
import { writeOf } from './service/store.ts'

test('bug: a member that is named just as the quorum returns starts an ordinary switch', async (t) => {
  const { node, api } = t.context
  // The route sees a node that serves alone, but `nameActive` has no effect.
  const service = node.services.get(SingleActiveService)
  service.needsOperator = () => true
  service.nameActive = () => Promise.resolve()
  service.views = () => [
    { pool: 'db', member: null, state: 'no-quorum', sinceEpochMs: null, standbys: ['db2'], replaced: [] },
  ]
  service.switchTo = (pool, member) => [writeOf(pool, 0, { preferred: [member] })]
  const request = { body: { member: 'db2' }, token: await t.context.token('operator') }
  const { text } = await call(api, 'PUT', '/pools/db/active-member', request)
  t.deepEqual(selectionsOf(node.state().records('active-members')).get('db')?.preferred, ['db2'], text)
})
