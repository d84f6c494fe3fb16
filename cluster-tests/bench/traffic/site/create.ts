/** Creates a site through a node's API. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ConfigView } from '../../../../node/api/contract/types.ts'
import { until } from '../../../e2e/dev-cluster.ts'
import type { LoopbackCluster } from '../../../e2e/loopback-cluster.ts'

export const node = 'node1'

/** The API call that creates the site. */
export interface Change {
  readonly method: 'PUT' | 'POST'
  readonly path: string
  readonly body: object
}

export async function send(cluster: LoopbackCluster, { method, path, body }: Change): Promise<void> {
  await until(`${method} ${path} succeeds`, async () => {
    const { revision } = (await cluster.api(node, 'GET', '/config')).body as ConfigView
    const response = await cluster.api(
      node,
      method,
      path,
      body,
      path.startsWith('/certificates/') ? {} : { 'if-match': `"${revision}"` },
    )
    if (response.status >= 300) throw new Error(JSON.stringify(response.body))
    return true
  })
}

/** @param certificates the directory of `makeCertificate`, whose key pair is first stored as `site` */
export async function createSite(cluster: LoopbackCluster, certificates: string, change: Change): Promise<void> {
  const read = (file: string): string => readFileSync(join(certificates, file), 'utf8')
  const keyPair = { certificate: read('site.crt'), key: read('site.key') }
  await send(cluster, { method: 'PUT', path: '/certificates/site', body: keyPair })
  await send(cluster, change)
}
