/** The console's handling of discovery sources. */
import test from 'ava'
import type { ClusterOverview, ConfigurationDocument, Pool } from '../../../../node/api/contract/types.ts'
import { actionsFor } from '../../members/actions.ts'
import { graphOf } from '../../topology/graph.ts'
import { livePartsOf, rateOf } from '../../topology/live.ts'
import { withMemberState } from './discovered.ts'
import { completed, newPool } from './operations.ts'
import { newSource, withDiscovery, withSourceName, withSources } from './sources.ts'

const source = newSource({ type: 'kubernetes', newSource: { name: 'pods' } }, newPool('web'), undefined)
const pool: Pool = withSources(newPool('web'), [source])
const document = completed({ haechi: 1, pools: [pool] } as ConfigurationDocument)
const pod = 'pods@10.0.0.1:80'

test('a member of a source is drained by an override, which follows a new name of the source', (t) => {
  t.deepEqual(actionsFor(pool, pod), ['drain', 'disable'])
  const drained = withMemberState(pool, pod, 'drain')
  t.deepEqual(actionsFor(drained, pod), ['disable', 'enable'])
  t.deepEqual(withSourceName(drained.discover![0]!, 'app').overrides, [{ name: 'app@10.0.0.1:80', state: 'drain' }])
  t.deepEqual(withMemberState(drained, pod, 'enabled'), pool)
  t.deepEqual(actionsFor(withMemberState(pool, 'pods', 'disabled'), pod), [])
})

test('removing the last source or connection leaves no empty field', (t) => {
  t.deepEqual(withSources(pool, []), newPool('web'))
  const connected = withDiscovery(document, { consul: [{ name: 'dc1', url: '' }] })
  t.is(connected.discovery?.emptyGrace, '1m')
  t.deepEqual(withDiscovery(connected, { consul: [] }), document)
})

test('the topology draws a source with the traffic of its members', (t) => {
  const [line] = graphOf(document).lines
  t.is(line?.to, 'member/web/pods')
  const members = [pod, 'pods@10.0.0.2:80', 'pods-2@10.0.0.3:80'].map((name) => ({
    name,
    requestsPerSecond: 5,
    errorsPerSecond: 1,
  }))
  const overview = { pools: [{ name: 'web', members, discovery: [{ member: 'pods' }] }] } as ClusterOverview
  t.deepEqual(rateOf(line!, livePartsOf(overview)), { requestsPerSecond: 10, errorsPerSecond: 2 })
})
