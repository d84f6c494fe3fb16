/** A response that 0.3.0 stored on disk for one user of a script is not served to another. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import { freePorts } from '../../testing/ports.ts'
import { until } from '../../testing/until.ts'
import { scratchDirectory } from '../lab/program.ts'
import { startHaechi } from '../lab/standalone.ts'
import { checkOut, unavailableReason } from '../release/checkout.ts'

const release = '0.3.0'
const reason = unavailableReason(release)
const releaseTest = reason === undefined ? test.serial : test.serial.skip
const suffix = reason === undefined ? '' : ` (${reason})`

releaseTest(`of what ${release} has stored on disk, only entries without scripts are served${suffix}`, async (t) => {
  t.timeout(180_000)
  const member = createServer(({ headers }, response) =>
    response.setHeader('cache-control', 'max-age=600').end(`for ${String(headers['x-key'] ?? 'all')}`),
  )
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const address = '127.0.0.1'
  const plain = await freePorts(3)
  const [scripted, metrics] = [plain + 1, plain + 2]
  const members = [{ name: 'a', address, port: (member.address() as AddressInfo).port }]
  const document = {
    cacheStore: { disk: { maxBytes: 2 ** 28, minFreeBytes: 2 ** 28, directory: join(scratchDirectory(t), 'cache') } },
    scripts: [{ name: 'login', source: `export function onRequest(r) { r.headers.get('x-key') }` }],
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members }],
    listeners: [
      { name: 'plain', address, port: plain, pool: 'web', cache: {} },
      { name: 'scripted', address, port: scripted, pool: 'web', cache: {}, scripts: ['login'] },
    ],
  }
  const get = async (port: number, headers = {}, path = '/'): Promise<string> => {
    const response = await fetch(`http://${address}:${port}${path}`, { headers: { connection: 'close', ...headers } })
    return `${response.headers.get('cache-status')} ${await response.text()}`
  }
  const reaches = (line: string): Promise<unknown> =>
    until(line, async () =>
      (await get(metrics, {}, '/metrics').catch(() => '')).includes(`haechi_cache_disk_${line}\n`),
    )
  const options = { arguments: ['--metrics', `${address}:${metrics}`], directory: scratchDirectory(t) }

  const old = await startHaechi(t, document, { ...options, checkout: checkOut(release, scratchDirectory(t)) })
  await reaches('state{state="ready"} 1')
  await get(plain)
  await get(scripted, { 'x-key': 'alice' })
  t.regex(await get(scripted), /for alice$/)
  await reaches('entries 2')
  await old.stop('SIGTERM')

  await startHaechi(t, document, options)
  await reaches('state{state="ready"} 1')
  t.regex(await get(plain), /hit; detail=disk/)
  t.regex(await get(scripted), /for all$/)
})
