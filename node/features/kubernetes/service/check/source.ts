/** Where a check gets its objects, and the source that reads a live cluster. */
import { KubernetesError, type KubernetesClient } from '../client/types.ts'
import type { ApiObject, Secret } from '../model/objects.ts'
import { resources } from '../model/resources.ts'
import { nginxLabel } from './global-guards.ts'

export type SourceKind = keyof typeof resources
export type TypedSecret = Secret & { readonly type?: string }

export interface ObjectSource {
  /** What was left out so far. */
  readonly notes: Iterable<string>
  list(kind: SourceKind): Promise<readonly ApiObject[]>
  /** @param key `namespace/name` */
  get(kind: 'Secret' | 'ConfigMap', key: string): Promise<TypedSecret | undefined>
}

const statusOf = (error: unknown): number => (error instanceof KubernetesError ? error.status : 0)

/** It only reads, and requests only the Secrets and ConfigMaps that objects name, and the ConfigMaps of ingress-nginx. */
export function clusterSource(client: Pick<KubernetesClient, 'listPage'>): ObjectSource {
  const notes = new Set<string>()
  const forbidden = (kind: SourceKind): void => {
    notes.add(`The user may not read ${resources[kind].plural}, so they count as missing.`)
  }
  return {
    notes,
    async list(kind) {
      const objects: ApiObject[] = []
      const collection = {
        resource: resources[kind],
        ...(kind === 'ConfigMap' && { labelSelector: nginxLabel.join('=') }),
      }
      let next: string | undefined
      try {
        do {
          const page = await client.listPage<ApiObject>(collection, { limit: 500, next })
          objects.push(...page.items)
          next = page.next
        } while (next !== undefined)
      } catch (error) {
        if (kind === 'Service' || kind === 'Ingress' || ![403, 404].includes(statusOf(error))) throw error
        if (statusOf(error) === 403) forbidden(kind)
      }
      return objects
    },
    async get(kind, key) {
      const [, namespace, name] = /^([a-z0-9-]+)\/([a-z0-9][a-z0-9.-]*)$/.exec(key) ?? []
      if (name === undefined) return undefined
      try {
        // The controller's role may list, but not get.
        const collection = { resource: resources[kind], namespace, fieldSelector: `metadata.name=${name}` }
        return (await client.listPage<TypedSecret>(collection, { limit: 500 })).items[0]
      } catch (error) {
        if (statusOf(error) !== 403) throw error
        forbidden(kind)
        return undefined
      }
    },
  }
}
