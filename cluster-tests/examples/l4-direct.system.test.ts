/** l4-direct.yaml with nginx members, on a lab whose addresses it has. One node is enough. Needs root. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { DirectLab, directPort, whyNoDirectLab } from '../interop/direct/direct-lab.ts'
import { loggedClient } from '../interop/direct/members.ts'
import { openLab } from '../lab/lab.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const name = `dsrx${process.pid}`
const labTest = skipIf(test, await whyNoDirectLab())

labTest('l4-direct.yaml: both members serve the VIP and see the client’s address', async (t) => {
  t.timeout(120_000)
  t.teardown(() => openLab({ name }).destroy())
  const direct = await DirectLab.create(name, 0, 'single')
  const { lab } = direct
  await lab.cluster.start({
    document: parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'l4-direct.yaml'), 'utf8')),
  })
  await direct.waitForOutcomes(['backend1', 'backend2'])
  const member = await direct.curl(lab.plan.vip, directPort, '/logged/example')
  t.is(await loggedClient(lab, member, '/logged/example'), direct.client.address)
})
