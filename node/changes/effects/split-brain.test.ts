import test from 'ava'
import { announcing, documentWith } from '../../observe/takeover/testing/announcers.ts'
import { splitBrainRisks } from './split-brain.ts'

const activeActive = documentWith()
const activePassive = { ...activeActive, vips: activeActive.vips.map((vip) => ({ ...vip, mode: 'active-passive' })) }
const well = announcing('ok', 'ok')
const withSecond = (fields: object) => ({ nodes: [well.nodes[0], { ...well.nodes[1], self: false, ...fields }] })

test('making a VIP active-passive warns only while a node is unreachable', (t) => {
  const cutOff = withSecond({ reachable: false })
  const [hazard] = splitBrainRisks(activeActive, activePassive, cutOff)
  t.like(hazard, { kind: 'split-brain', field: '/vips/0/mode', isHard: false })
  t.regex(hazard.message.text, /cannot reach n2/)
  t.deepEqual(splitBrainRisks(activeActive, activePassive, well), [])
  t.deepEqual(splitBrainRisks(activeActive, activePassive, withSecond({ reachable: false, role: 'witness' })), [])
  t.deepEqual(splitBrainRisks(activeActive, activeActive, cutOff), [])
  t.deepEqual(splitBrainRisks(activePassive, activePassive, cutOff), [])
})

test('only the change that turns availability-first on warns of split brain', (t) => {
  const pair = { ...activePassive, failover: { pair: 'availability-first' } }
  t.like(splitBrainRisks(activePassive, pair, well), [{ kind: 'split-brain', field: '/failover/pair', isHard: false }])
  t.deepEqual(splitBrainRisks(pair, pair, well), [])
  t.deepEqual(splitBrainRisks(pair, activePassive, well), [])
})
