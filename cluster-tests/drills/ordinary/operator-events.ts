/** Plays an operator's changes to a published site, with the commands of the manual. */
import type { ConfigView } from '../../../node/api/contract/types.ts'
import type { DrawnEvent } from './draw.ts'
import type { Haechi } from './haechi.ts'
import { newServers } from './sites.ts'

export async function playOperatorEvent(haechi: Haechi, { name, sites }: DrawnEvent): Promise<void> {
  const site = sites[0]!
  const { address, ports } = newServers
  if (name === 'switch-servers')
    return await haechi.command(
      'site',
      'edit',
      site.host,
      '--to',
      ...ports.map((port) => `${address}:${port}`),
      '--yes',
    )

  const { document } = await haechi.lab.node('node1').get<ConfigView>('/config')
  const pool = document.pools.find((one) => one.name.startsWith(site.name))
  if (pool === undefined) throw new Error(`${site.host} has no pool`)
  const nextName = `${site.name}-next`
  if (name === 'rename-pool') {
    const renamed = {
      ...document,
      pools: document.pools.map((one) => (one === pool ? { ...one, name: nextName } : one)),
    }
    const text = JSON.stringify(renamed, (key, value: unknown) =>
      key === 'pool' && value === pool.name ? nextName : value,
    )
    return await haechi.apply(JSON.parse(text))
  }
  const members = ports.map((port) => ({ name: `new${port}`, address, port }))
  await haechi.apply({ ...document, pools: [...document.pools, { ...pool, name: nextName, members }] })
  await haechi.command('site', 'canary', site.host, nextName, '20', '--no-guard', '--yes')
}
