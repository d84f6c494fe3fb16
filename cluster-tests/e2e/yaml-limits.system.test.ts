/** YAML over the limits, sent to the node that holds the VIP. */
import { join } from 'node:path'
import test from 'ava'
import { DevCluster, freeBasePort, fetchOnce, until } from './dev-cluster.ts'

interface Overview {
  readonly vips: readonly { readonly holder: string }[]
}

test('a YAML alias bomb neither restarts the proxy nor moves the VIP', async (t) => {
  const cluster = new DevCluster({ vip: '127.0.0.97:18087', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  // With the longest lease, a busy machine does not move the VIP by itself.
  const { body } = await cluster.api<{ revision: number }>('node1', 'GET', '/config')
  const slow = { failover: { timing: 'wan' } }
  t.is((await cluster.api('node1', 'PATCH', '/config', slow, { 'if-match': `"${body.revision}"` })).status, 200)
  const holderNow = (): Promise<string> =>
    until('a holder', async () => {
      const status = await cluster.api<Overview>('node1', 'GET', '/status')
      return status.body.vips[0]?.holder || false
    })
  const holder = await holderNow()
  const pid = cluster.childPid(holder)

  const list = (item: string): string => `[${Array.from({ length: 1000 }, () => item).join()}]`
  const texts = [
    [`a: &a []\nb: &b ${list('*a')}\nc: ${list('*b')}\n`, /aliases expand to more than/],
    ['- '.repeat(2 * 1024 * 1024), /nested deeper than/],
  ] as const
  for (const [text, message] of texts) {
    const response = await fetchOnce('http://localhost/api/v1/config/validate', {
      method: 'POST',
      socketPath: join(cluster.directory, holder, 'api.sock'),
      headers: { 'content-type': 'application/yaml' },
      body: text,
      timeoutMs: 60_000,
    })
    t.regex(response.body, message)
  }
  t.is(cluster.childPid(holder), pid)
  t.is(await holderNow(), holder)
  t.is((await fetchOnce(cluster.vipUrl)).status, 200)
})
