/** l4-nat.yaml on a lab, whose addresses it has: a connection lives on when its node loses its power. Needs root. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { createLab, openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const name = `nat${process.pid}`
const rootTest = skipIf(test, await whyNoHosts('nft', 'ss'))

rootTest('l4-nat.yaml: a response in flight completes through the other node', async (t) => {
  t.timeout(120_000)
  t.teardown(() => openLab({ name }).destroy())
  const lab = await createLab({ name })
  await lab.startCluster({
    document: parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'l4-nat.yaml'), 'utf8')) as unknown,
  })
  const { holder } = await lab.waitHealthy(60_000)
  const client = lab.host('client')
  const url = `http://${lab.plan.vip}:9000`
  await waitFor(
    'the listener',
    async () => {
      const answer = await client.exec(['curl', '-s', '--max-time', '1', `${url}/`])
      return answer.stdout === 'backend1\n' ? true : `"${answer.stdout}"`
    },
    { timeoutMs: 30_000, everyMs: 100 },
  )
  const answer = client.exec(['curl', '-sN', '--max-time', '60', `${url}/drip?id=one`], { timeoutMs: 70_000 })
  const member = `http://${lab.host('backend1').address}:8000`
  await waitFor(
    'the answer under way',
    async () => ((await client.exec(['curl', '-s', `${member}/drips`])).stdout === 'one\n' ? true : 'not yet'),
    { timeoutMs: 10_000 },
  )
  await lab.node(holder).linkDown()
  lab.node(holder).kill9Tree()
  await waitFor(
    'the other node',
    async () => {
      const again = await client.exec(['curl', '-s', '--max-time', '1', `${url}/`])
      return again.stdout === 'backend1\n' ? true : `"${again.stdout}"`
    },
    { timeoutMs: 20_000, everyMs: 100 },
  )
  await client.exec(['curl', '-s', '-X', 'POST', '-d', '', `${member}/release?id=one`])
  const { code, stdout } = await answer
  t.is(code, 0)
  t.regex(stdout, /^\.+done$/)
})
