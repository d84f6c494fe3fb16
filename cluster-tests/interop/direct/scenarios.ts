/** Scenarios of direct server return that run at two sizes. */
import type { ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { powerOff } from '../../drills/faults.ts'
import type { LabNode } from '../../lab/cluster.ts'
import { waitFor } from '../../lab/wait.ts'
import { allMembers, directPort, type DirectLab } from './direct-lab.ts'
import { countNodeBytes } from './wire.ts'

export const flowCount: number = 500

/** Downloads the members' file, and asserts that only the client's packets pass through the nodes. */
export async function checkDirectDownload(t: ExecutionContext, direct: DirectLab, fileBytes: number): Promise<void> {
  const { lab } = direct
  const bytes = await countNodeBytes(lab, async () => {
    t.is(await direct.download(lab.plan.vip, directPort), fileBytes)
  })
  t.log(`${fileBytes} bytes downloaded; at the nodes' ports: ${JSON.stringify(bytes)}`)
  t.is(bytes.toClient, 0)
  t.true(bytes.fromClient > 0, 'the client’s packets pass through the node')
  t.true(bytes.received < fileBytes / 10, 'the file does not reach a node under another address either')
}

async function waitForCountedFlows(node: LabNode, count: number): Promise<void> {
  await waitFor(
    `${count} flows in the status of ${node.name}`,
    async () => {
      const { listeners } = await node.get<ClusterOverview>('/status')
      const members = listeners.find((listener) => listener.name === 'tcp-four')?.direct?.members ?? []
      return members.reduce((sum, { flows }) => sum + flows, 0) >= count || JSON.stringify(members)
    },
    { timeoutMs: 30_000, everyMs: 250 },
  )
}

interface PowerCutOptions {
  readonly documentWith: (members: readonly string[]) => unknown
  readonly powerCuts: number
  /** Delays each power cut until the holder has seen all flows. */
  readonly waitsForReplication: boolean
}

/** Asserts that flows survive a power-off and a new member, in both orders. The last holder stays off. */
export async function checkFlowsSurvive(
  t: ExecutionContext,
  direct: DirectLab,
  { documentWith, powerCuts, waitsForReplication }: PowerCutOptions,
): Promise<void> {
  t.timeout(powerCuts * 180_000)
  const { lab, agent } = direct
  const context = { lab, system: lab, random: Math.random }
  const useMembers = async (members: readonly string[]): Promise<void> => {
    await direct.apply(documentWith(members))
    await direct.waitForOutcomes(members)
  }
  // Half of the flows are silent from their first response until they are checked.
  const open = (group: string) =>
    agent.call('open', { group, host: lab.plan.vip, port: directPort, count: flowCount, busy: flowCount / 2 })

  for (let run = 1; run <= powerCuts; run++) {
    await useMembers(['backend1'])
    await direct.holder()
    const addedFirst = await open('added first')
    t.deepEqual(addedFirst, { backend1: flowCount })

    await useMembers(['backend1', 'backend2'])
    const poweredOffFirst = await open('powered off first')
    t.deepEqual(Object.keys(poweredOffFirst).sort(), ['backend1', 'backend2'])
    const holder = await direct.holder()
    // The loop that counts flows also replicates them. On a stalling machine it may not have run yet.
    if (waitsForReplication) await waitForCountedFlows(holder, 2 * flowCount)

    await powerOff.begin(holder, context, {})
    await direct.waitForOutcomes(['backend1', 'backend2'])
    t.deepEqual(await agent.call('check', { group: 'added first' }), addedFirst, `run ${run}: addition, power-off`)

    await useMembers(allMembers)
    const after = await agent.call('check', { group: 'powered off first' })
    t.deepEqual(after, poweredOffFirst, `run ${run}: power-off, addition`)

    for (const group of ['added first', 'powered off first']) await agent.call('close', { group })
    if (run < powerCuts) await powerOff.end!(holder, context)
  }
}
