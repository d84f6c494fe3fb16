/** designs/two-tier-l4.yaml in front of two proxies that run designs/two-tier-l7.yaml, on a lab. Needs root. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import { whyNoDirectLab } from '../../interop/direct/direct-lab.ts'
import { addLoopbackVips } from '../../interop/direct/members.ts'
import { createLab, openLab, repository } from '../../lab/lab.ts'
import { waitFor } from '../../lab/wait.ts'
import { demand } from '../../../testing/demands.ts'
import { defaultWorkers } from '../../lab/node-defaults.ts'

demand('real-timing')

const name = `tiers${process.pid}`
const labTest = skipIf(test, await whyNoDirectLab())
const example = (design: string): string => join(repository, 'docs/examples', `${design}.yaml`)

labTest('the proxies see the client address, and the service survives the loss of one', async (t) => {
  t.timeout(180_000)
  t.teardown(() => openLab({ name }).destroy())
  const lab = await createLab({ name, kind: 'single' })
  const run = [
    'node/cli/main.ts',
    'run',
    '--workers',
    String(defaultWorkers),
    '--config',
    example('designs/two-tier-l7'),
  ]
  const proxies = []
  for (const host of [lab.host('backend1'), lab.host('backend2')]) {
    await addLoopbackVips(host, [lab.plan.vip])
    proxies.push(host.spawn([process.execPath, ...run], { daemon: `proxy-${host.name}` }))
  }
  await lab.startCluster({ document: parse(readFileSync(example('designs/two-tier-l4'), 'utf8')) as unknown })
  const client = lab.host('client')
  // Twenty new connections, which the hash spreads over the proxies that are up.
  const url = `http://${lab.plan.vip}:8080/whoami?[1-20]`
  const curl = ['curl', '-si', '--noproxy', '*', '--fail-early', '--max-time', '1', '-H', 'Connection: close', url]
  const allServed = (): Promise<unknown> =>
    waitFor(
      'twenty responses of the application that name the client',
      async () => {
        const { stdout } = await client.exec(curl)
        const count = (text: string): number => stdout.toLowerCase().split(text).length - 1
        return (count(`x-client-address: ${client.address}\r`) === 20 && count('x-backend: ') === 20) || stdout
      },
      { timeoutMs: 60_000, everyMs: 200 },
    )

  await t.notThrowsAsync(allServed())
  process.kill(-proxies[0]!.pid!, 'SIGKILL')
  await t.notThrowsAsync(allServed())
})
