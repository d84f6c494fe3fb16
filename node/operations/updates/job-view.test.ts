import test from 'ava'
import type { ClusterOverview } from '../../observe/schemas.ts'
import { applyUpdateCommand, type UpdateCommand, type UpdateJob } from '../../state/update-job.ts'
import { jobView } from './job-view.ts'
import { interruptionBy, obstacleTo, troubles } from './order.ts'

const nodes = ['n1', 'n2'].map((id) => ({ id, role: 'node', version: '1', voter: true, reachable: true, report: null }))
const overview = { nodes, quorum: true, vips: [] } as unknown as ClusterOverview

function after(job: UpdateJob | undefined, command: object): UpdateJob {
  return applyUpdateCommand(job, { updateId: 'u', actor: { name: 'olga' }, ...command } as UpdateCommand).job!
}
const started = after(undefined, { kind: 'update-start', machines: nodes })
const afterStep = (step: string, text: string): UpdateJob =>
  after(started, { kind: 'update-step', machine: 'n1', step, text })

test('stored update reasons are mapped to their message codes', (t) => {
  const waiting = afterStep('ready', obstacleTo('n1', afterStep('ready', ''), overview)!.text)
  t.like(jobView(waiting, overview).machines[0], {
    text: 'n2 does not have the release yet',
    textCoded: { code: 'updates.releasePending', params: { names: 'n2' } },
  })
  t.like(jobView(after(started, { kind: 'update-cancel' }), overview).reasonCoded, {
    code: 'updates.cancelled',
    params: { name: 'olga' },
  })
  t.like(jobView(afterStep('failed', 'rauc: 1'), overview).reasonCoded, {
    code: 'updates.stoppedByFailure',
    params: { name: 'n1', reason: 'rauc: 1' },
  })
  t.is(jobView(afterStep('rolled-back', 'rauc: 1'), overview).reasonCoded?.code, 'updates.stoppedByRollback')
})

test('an empty or unknown update reason gets no message code', (t) => {
  const job = afterStep('fetching', 'a text of another release')
  t.deepEqual(jobView(job, overview), job)
})

test('the reasons against an update have codes', (t) => {
  t.like(troubles(overview, 'n1'), [{ code: 'updates.noReport', params: { name: 'n2' } }])
  t.like(interruptionBy('n1', overview), { code: 'updates.majorityLost', params: { count: 1, total: 2 } })
})
