/** Small responses behind a download, on one HTTP/2 connection over a slow line of 100 ms. */
import { join } from 'node:path'
import { startLink } from '../../lab/internet/link.ts'
import { inside } from '../../../testing/namespaces.ts'
import { must } from '../../lab/network.ts'
import { ports } from './proxies.ts'
import { valuesOf, type Bench, type Figure } from './testbed.ts'

export async function behindDownload(bench: Bench): Promise<Figure[]> {
  await bench.startMember()
  const figures: Figure[] = []
  for (const [index, megabits] of [2, 10].entries()) {
    const link = await startLink(bench, { index, roundTripMs: 100, megabits })
    const client = [join(import.meta.dirname, 'behind-download-client.ts'), `https://${link.nearAddress}:${ports.tls}`]
    const results = await bench.eachProxy(async () => {
      const output = await must('client', inside(link.far, [process.execPath, ...client]))
      return JSON.parse(output) as { meanMs: number; megabits: number }
    })
    const { haechi, haproxy } = results
    figures.push(
      {
        title: `a small response behind a download at ${megabits} Mbit/s`,
        unit: 'ms',
        values: valuesOf(results, ({ meanMs }) => meanMs),
        goal: haechi && haproxy && { text: '0.5 of HAProxy', isMet: haechi.meanMs <= 0.5 * haproxy.meanMs },
      },
      { title: '  that download', unit: 'Mbit/s', values: valuesOf(results, (result) => result.megabits) },
    )
  }
  return figures
}
