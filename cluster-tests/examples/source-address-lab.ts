/** A lab whose member responds with the address that each connection came from. */
import { once } from 'node:events'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { untilWith } from '../../testing/until.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'

export const impossible = await whyNoHosts('nft', 'curl', 'setpriv')
export const until = untilWith({ timeoutMs: 60_000, everyMs: 100, retriesErrors: true })
export const peer = [process.execPath, join(import.meta.dirname, 'source-address-peer.ts')]
export const [node, member, member6] = ['10.77.0.11', '10.77.0.21', 'fd77::21']
export const [a, b, c, six] = ['10.77.0.51', '10.77.0.52', '10.77.0.53', 'fd77::51'] as const

export async function startLab(t: ExecutionContext): Promise<Lab> {
  const name = `snat${process.pid}`
  t.timeout(240_000)
  t.teardown(() => openLab({ name }).destroy())
  const lab = await createLab({ name })
  await once(lab.host('backend1').spawn([...peer, 'member']).stdout!, 'data')
  return lab
}

export const get = async (lab: Lab, place: string): Promise<string> =>
  (await lab.host('client').exec(['curl', '-s', '--noproxy', '*', '-m', '8', `http://${place}`])).stdout

export const pool = (port: number, sourceAddresses: readonly string[], address = member): object => ({
  members: [{ name: 'm', address, port }],
  healthCheck: { type: 'none' },
  circuitBreaker: { failures: 1, openTime: '10m' },
  connectTimeout: '2s',
  sourceAddresses,
})
