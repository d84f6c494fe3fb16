/** When a restore leaves a cluster passive, what that stops, and how it ends. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { Scheduler } from '../../../changes/scheduler.ts'
import { sealBackup } from '../../../operations/backup/envelope.ts'
import { commandLevel } from '../../../state/level.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { runningRevision } from '../../../state/passive.ts'
import { call, pool, test } from '../../testing/api.ts'
import { planMode } from './activation.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const address = '127.0.0.100'
const document = {
  haechi: 1,
  vips: [{ name: 'main', address }],
  pools: [pool],
  alarms: { webhooks: [{ name: 'chat', url: 'https://chat.test/' }] },
}

test('a restore beside its original runs nothing until it is activated, also after a snapshot', async (t) => {
  const { node, api } = t.context
  const state = node.state()
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(node.directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const actor = { name: 'anna', from: '', node: 'n1' }
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const content = gzipSync(JSON.stringify({ document, certificates: [], users: [], secondFactors: [], provider: null }))
  const file = await sealBackup(content, 'secret', { madeBy: '0.1.0', clusterId: 'other', revision: 1, atEpochMs: 1 })
  const token = await t.context.token('administrator')
  const post = async (path, body) =>
    (await call(api, 'POST', path, { body, token, headers: { 'if-match': '"1"' } })).body

  node.foreignAddresses = [address]
  const index = state.appliedIndex
  t.like(await post('/restore', { backup: file.toString('base64'), passphrase: 'secret' }), {
    revision: 2,
    mode: { passive: true },
  })
  t.is(state.appliedIndex, index + 1, 'one entry has both the document and the mode')
  t.deepEqual(runningRevision(ClusterState.restore(state.snapshot())).effective, {
    haechi: 1,
    vips: [],
    pools: [],
    listeners: [],
  })
  t.is(node.overview(false).state.traffic.state, 'passive')
  t.deepEqual(node.alarmsOf().view().destinations, [])
  for (const path of [
    '/alarms/test',
    '/backups/a/run',
    '/monitors/a/run',
    '/acme/certificates/a/renew',
    '/sites/a.test/test',
    '/try/request',
  ])
    t.like(await post(path, {}), { code: 'cluster-passive' }, path)

  const dueEpochMs = Date.now() + 60_000
  const change = { expectRevision: 2, document: { ...state.document, pools: [] }, comment: '' }
  await node.submit({ kind: 'schedule-put', level: commandLevel, actor, scheduleId: 'abcd1234', dueEpochMs, ...change })
  const scheduler = new Scheduler(node, () => undefined)
  await scheduler.tick(dueEpochMs)
  t.is(state.revision, 2)

  t.like(await post('/activate'), { code: 'vip-in-use' })
  t.deepEqual(await post('/activate?force=true'), { revision: 3, applied: true })
  t.deepEqual(await post('/activate'), { revision: 3, applied: false })
  t.is(runningRevision(state).effective, state.document)
  t.is(node.alarmsOf().view().destinations.length, 1)
  t.like(state.audit(undefined, 1), [{ action: 'cluster.activate', actor: { name: 'anna' } }])
  await scheduler.tick(dueEpochMs)
  t.deepEqual(state.document.pools, [])
})

test('a restore becomes passive only where that stops no cluster in service', async (t) => {
  const inUse = [address]
  for (const [title, expected, situation] of [
    ['whose original is gone', 'active', {}],
    ['with `passive`', 'passive', { wantsPassive: true }],
    ['into a passive cluster', 'passive', { isPassive: true }],
    ['into the original, with an address conflict', 'active', { inUse, clusterId: 'own' }],
    ['into a cluster that holds a VIP of the backup', 'active', { inUse, holder: 'n2' }],
    ['into the original, with `passive`', 'passive-refused', { wantsPassive: true, clusterId: 'own' }],
  ]) {
    const { wantsPassive, isPassive, clusterId = 'other', holder = '' } = situation
    const context = {
      state: () => ({ clusterId: 'own', isPassive, active: revisionOf(document) }),
      overviewInSlices: async () => ({ vips: [{ address, holder }] }),
      vipsInUse: async () => situation.inUse ?? [],
    }
    const { refusal, mode } = await planMode({ clusterId, document, wantsPassive }, context)
    t.is(refusal?.[0] ?? (mode?.passive ? 'passive' : 'active'), expected, `a restore ${title}`)
  }
})
