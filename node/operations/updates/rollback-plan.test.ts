import test from 'ava'
import { textOf } from '../../../messages/message.ts'
import { planRollback } from './rollback-plan.ts'

const machine = (id: string, version: string, otherVersion = '', otherLevel?: number) => ({
  id,
  version,
  otherVersion,
  otherLevel,
  slot: 'A',
  failure: '',
})
const updated = machine('w', '0.6.0', '0.5.0', 8)

test('an update that stopped halfway is undone only where it was installed', (t) => {
  t.deepEqual(planRollback([machine('n1', '0.5.0', '0.4.0', 7), updated], 8), { version: '0.5.0', obstacle: '' })
})

test('no rollback is planned after a finished upgrade, after a rollback, or if a machine lacks the release', (t) => {
  t.regex(textOf(planRollback([updated], 9).obstacle), /0\.5\.0 cannot read the cluster's data/)
  t.regex(textOf(planRollback([machine('w', '0.5.0', '0.6.0')], 8).obstacle), /No machine has a usable older release/)
  t.regex(textOf(planRollback([machine('n1', '0.6.0'), updated], 8).obstacle), /slot of n1 has no usable 0\.5\.0/)
})
