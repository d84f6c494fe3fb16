/**
 * Every file operation of all three members hangs: traffic and health checks go on, and operators are told. Needs root.
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import type { AlarmsView, ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { Clients, sessionDocument } from '../drills/clients.ts'
import { describe } from '../lab/cluster.ts'
import { makeHardware, mendHardware, setHardware } from '../lab/hardware.ts'
import { createLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'cc'))

onLab('while all storage is stalled the holder serves, changes fail, and every member has an alarm', async (t) => {
  const lab = await createLab({ name: `s${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  await makeHardware(lab)
  await lab.startCluster()
  for (const { directory } of lab.cluster.serving()) {
    mkdirSync(join(directory, 'checks'), { recursive: true })
    writeFileSync(join(directory, 'checks', 'ok'), '#!/bin/sh\n', { mode: 0o755 })
  }
  const document = sessionDocument(lab) as { readonly pools: readonly object[] }
  const healthCheck = { type: 'script', script: 'ok', interval: '1s', rise: 1 }
  const members = [{ name: 'one', address: lab.host('backend1').address, port: 80 }]
  const pools = [...document.pools, { name: 'scripted', members, healthCheck }]
  await lab.cluster.apply({ ...document, pools }, lab.node('node1'))
  const holder = lab.node((await lab.waitHealthy()).holder)
  const clients = new Clients(lab, { clients: 5, pauseMs: 50, sessions: true })
  t.teardown(() => clients.abandon())
  await clients.ready()
  const children = (): unknown[] => lab.cluster.serving().map((node) => node.childPid())
  const before = children()

  // System tasks block no node, even before its probe has found the stall.
  const standby = lab.cluster.serving().find((node) => node !== holder)!
  setHardware(lab, standby, { isStalled: true })
  const [relayed, own, outgoing] = await Promise.all([
    holder.api('GET', `/system/${standby.name}`),
    standby.api('GET', `/system/${standby.name}`),
    standby.api('GET', `/system/${holder.name}`),
  ])
  for (const { body } of [relayed, own]) t.regex(describe(body), /storage.* stalled/)
  t.is(outgoing.status, 200, describe(outgoing.body))

  for (const node of lab.nodes()) setHardware(lab, node, { isStalled: true })
  const change = holder.api('POST', '/nodes/tokens', { role: 'witness', ttlMinutes: 1 }, { timeoutMs: 30_000 })
  await waitFor(
    'an alarm for every member',
    async () => {
      const { present } = await holder.get<AlarmsView>('/alarms')
      return present.filter(({ condition }) => condition === 'storage-failing').length === 3 ? true : describe(present)
    },
    { timeoutMs: 30_000, everyMs: 200 },
  )
  t.true([503, 504].includes((await change).status), describe((await change).body))
  const status = await holder.get<ClusterOverview>('/status')
  t.deepEqual(
    status.nodes.map(({ storage }) => storage?.state),
    ['stalled', 'stalled', 'stalled'],
  )
  t.deepEqual(
    status.vips.map((vip) => vip.holder),
    [holder.name, holder.name],
  )
  // The alarms can precede the member's next check.
  const scripted = await waitFor(
    'a health check during the stall',
    async () => {
      const { pools } = await holder.get<ClusterOverview>('/status')
      const member = pools.find(({ name }) => name === 'scripted')!.members[0]!
      return member.lastProbe.startsWith('exit code 0') ? describe(member) : member
    },
    { timeoutMs: 30_000, everyMs: 200 },
  )
  t.like(scripted, { health: 'up', lastProbe: 'not checked: the storage of this node is stalled' })
  t.regex(await holder.get<string>('/metrics'), /^haechi_storage_fault\{node="witness",state="stalled"\} 1$/m)
  t.is((await holder.api('GET', '/logs')).status, 200)
  t.is((await holder.api('GET', '/logs?source=access')).status, 503)
  t.like(await clients.stop(), { failed: 0, served: 5 })

  mendHardware(lab)
  await lab.waitHealthy()
  await waitFor(
    'working storage',
    async () => {
      const { nodes } = await holder.get<ClusterOverview>('/status')
      return nodes.every(({ storage }) => storage === undefined) ? true : describe(nodes.map(({ storage }) => storage))
    },
    { timeoutMs: 10_000 },
  )
  t.deepEqual(children(), before, 'no data plane was restarted')
})
