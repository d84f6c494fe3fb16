/** Plays an operator's changes to a published site, with the commands of the manual. */
import type { ConfigView } from '../../../node/api/contract/types.ts'
import type { DrawnEvent } from './draw.ts'
import type { Haechi } from './haechi.ts'
import { newServers } from './sites.ts'

export async function playOperatorEvent(haechi: Haechi, { name, sites }: DrawnEvent): Promise<void> {
  const { host } = sites[0]!
  const servers = newServers.ports.map((port) => `${newServers.address}:${port}`)
  if (name === 'switch-servers') return await haechi.command('site', 'edit', host, '--to', ...servers, '--yes')
  if (name === 'canary')
    return await haechi.command('site', 'canary', host, servers.join(), '20', '--no-guard', '--yes')

  const { document } = await haechi.lab.node('node1').get<ConfigView>('/config')
  const entry = document.sites?.find(({ hosts }) => hosts.includes(host))
  if (entry?.servers === undefined) throw new Error(`${host} has no entry with servers`)
  const renamed = { ...entry, poolName: `${entry.name}-renamed` }
  await haechi.apply({ ...document, sites: document.sites!.map((one) => (one === entry ? renamed : one)) })
}
