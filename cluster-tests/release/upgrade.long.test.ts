/** A rolling upgrade from the last release in the lab, while a client opens a new connection every 10 ms. Needs root. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { UpgradeView } from '../../node/api/contract/types.ts'
import { commandLevel, oldestPeer } from '../../node/state/level.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { handOver } from '../drills/faults.ts'
import { runDrill } from '../drills/run.ts'
import { equalHashes } from '../lab/agreement.ts'
import { describe, seedDocument } from '../lab/cluster.ts'
import { whyNoInternetClients } from '../lab/internet/clients.ts'
import { visitCluster } from '../lab/internet/in-lab.ts'
import { scoreSummary } from '../lab/internet/score.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { checkOut, currentCheckout, previousRelease, unavailableReason } from './checkout.ts'
import { visitStickyPools, withStickyPools } from './sticky-visitors.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing', 'whole-core', 'host-network')

const unavailable = unavailableReason(previousRelease) ?? ''
skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft') || unavailable)(
  `a rolling upgrade from ${previousRelease}, back and again loses no request, sticky visitor or change, and never has two holders`,
  (t) => upgrade(t),
)

skipIf(test.serial, whyNoInternetClients() || unavailable)(
  `an upgrade from ${previousRelease} loses no request of distant clients`,
  (t) => upgrade(t, true),
)

/** Each node makes two changes and rolls the second one back. All nodes must then have the same state. */
async function changeOnEveryNode(t: ExecutionContext, lab: Lab): Promise<void> {
  for (const node of lab.cluster.serving()) {
    const { revision } = await node.get<{ revision: number }>('/config?consistency=linearizable')
    const change = async (at: number, method: string, path: string, body: object): Promise<void> => {
      const answer = await node.api(method, path, body, { headers: { 'if-match': `"${revision + at}"` } })
      t.like(answer.body, { revision: revision + at + 1 }, `${path} on ${node.name}`)
    }
    for (const [at, name] of [`kept-${revision}`, 'undone'].entries())
      await change(at, 'PUT', `/access-lists/${name}`, { name, prefixes: ['198.51.100.0/24'] })
    await change(2, 'POST', '/config/rollback', { toRevision: revision + 1 })
  }
  await equalHashes(lab, 30_000)
}

async function upgrade(t: ExecutionContext, hasDistantClients = false): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-upgrade-'))
  t.teardown(() => rmSync(scratch, { recursive: true, force: true }))
  const release = checkOut(previousRelease, join(scratch, 'release'), 'released')
  const lab = await createLab({ name: `u${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  for (const node of lab.nodes()) node.checkout = release
  const document = seedDocument(lab) as { pools: object[]; listeners: object[] }
  await lab.startCluster({ document: withStickyPools(document) })
  const members = await waitFor(
    'sticky visitors on several members',
    async () => {
      const found = await visitStickyPools(lab, scratch)
      return (Object.values(found).every(Boolean) && new Set(Object.values(found)).size > 1 && found) || describe(found)
    },
    { timeoutMs: 60_000 },
  )
  // A checkout of a release has no QUIC addon.
  const protocols = ['HTTP/1.1', 'HTTP/2', 'gRPC'] as const
  // With all groups beside the drill's probes, two cores are saturated.
  const distant = hasDistantClients ? await visitCluster(t, lab, { protocols, only: ['300 ms'] }) : undefined

  const rounds = hasDistantClients ? [currentCheckout] : [currentCheckout, release, currentCheckout]
  const result = await runDrill({
    lab,
    system: lab,
    run: 1,
    phaseMs: 0,
    random: Math.random,
    drill: {
      name: 'upgrade',
      what: 'the witness, the standby and the holder restart with this version',
      holderMayStay: true,
      async inject({ holder }) {
        const standby = lab.cluster.serving().find((node) => node !== holder)!
        const machines = [lab.node('witness'), standby, holder]
        for (const [node, checkout] of rounds.flatMap((one) => machines.map((machine) => [machine, one] as const))) {
          const level = checkout === release ? oldestPeer.commandLevel : commandLevel
          await node.stop()
          node.checkout = checkout
          node.launch()
          // For a moment, its peers still count it as reachable because of its earlier process.
          await waitFor(
            `${node.name} at level ${level}`,
            async () => {
              const { nodes: members } = await (node === holder ? standby : holder).get<UpgradeView>('/upgrade')
              return (
                members.some((member) => member.id === node.name && member.commandLevel === level) || describe(members)
              )
            },
            { timeoutMs: 60_000, everyMs: 200 },
          )
          await lab.waitHealthy(60_000)
          t.deepEqual(await visitStickyPools(lab, scratch), members, `after the restart of ${node.name}`)
          await changeOnEveryNode(t, lab)
        }
        await waitFor(
          'the end of the upgrade',
          async () => {
            const { status, body } = await holder.api('POST', '/upgrade/finish', {})
            return status < 300 ? true : `${status} ${describe(body)}`
          },
          { timeoutMs: 30_000, everyMs: 500 },
        )
      },
    },
  })
  t.log(result.ok ? result.figures : result.error)
  t.like(result, { ok: true, figures: { failed_requests: 0, dual_holder_ms: 0 } })
  t.deepEqual(await visitStickyPools(lab, scratch), members, 'after the end of the upgrade')
  await changeOnEveryNode(t, lab)
  if (distant === undefined) return

  await handOver.begin(lab.node((await lab.waitHealthy()).holder), { lab, system: lab, random: Math.random }, {})
  const scores = await distant.stop()
  t.log(scoreSummary(scores))
  t.true(scores.every(({ complete }) => complete > 0))
  t.deepEqual(
    scores.flatMap((score) => score.failures),
    [],
  )
}
