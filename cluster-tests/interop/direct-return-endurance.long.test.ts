/** Direct server return with a download of 1 GiB and ten power cuts. Needs root. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openLab } from '../lab/lab.ts'
import { Agent } from './direct/agent.ts'
import { allMembers, directDocument, DirectLab, directPort, whyNoDirectLab } from './direct/direct-lab.ts'
import { checkDirectDownload, checkFlowsSurvive, flowCount } from './direct/scenarios.ts'

demand('real-timing', 'whole-machine')

const fileBytes = 2 ** 30
const name = `dsre${process.pid}`
const unavailable = await whyNoDirectLab()
const labTest = skipIf(test.serial, unavailable)
let direct: DirectLab

const documentWith = (members: readonly string[]): unknown => directDocument(direct.lab, { members })

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  direct = await DirectLab.create(name, fileBytes)
  // The VIP check excludes a member without a UDP server from the UDP listeners.
  const udpServer = new Agent(direct.lab.host('backend1'))
  for (const host of [direct.lab.plan.vip, direct.lab.plan.vip6])
    await udpServer.call('serveDatagrams', { host, port: directPort })
  await direct.lab.cluster.start({ document: documentWith(allMembers) })
  await direct.waitForOutcomes(allMembers)
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('a download of 1 GiB sends no response byte through a node', async (t) => {
  t.timeout(180_000)
  await checkDirectDownload(t, direct, fileBytes)
})

labTest(`${flowCount} flows survive each of ten power-offs`, async (t) => {
  await checkFlowsSurvive(t, direct, { documentWith, powerCuts: 10, waitsForReplication: false })
})
