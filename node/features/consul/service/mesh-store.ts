/**
 * The mesh certificate and roots of each connection. A cluster replicates them sealed, so that every node has them
 * without Consul, also after a restart. `haechi run` keeps them in memory.
 */
import { meshCertificateName } from '../../../config/rules/discovery.ts'
import type { ServiceContext } from '../../../services/context.ts'
import { type Records } from '../../../state/records.ts'
import type { Leaf, Roots } from './mesh-queries.ts'

export interface MeshCredentials {
  readonly leaf: Leaf
  readonly roots: Roots
}

const purposeOf = (connection: string): string => `consul-connect ${connection}`

export class MeshStore {
  readonly #context: ServiceContext
  readonly #opened = new Map<string, MeshCredentials>()
  #read: { readonly records: Records; readonly changes: number } | undefined
  #supplied = Promise.resolve()

  constructor(context: ServiceContext) {
    this.#context = context
  }

  /** By connection. */
  get all(): ReadonlyMap<string, MeshCredentials> {
    return this.#opened
  }

  /** Reads the replicated records if they have changed. Resolves when the workers have the certificates. */
  refresh(): Promise<void> {
    const { cluster, sealer } = this.#context
    const records = cluster?.state().records('consul')
    if (records === undefined || (records === this.#read?.records && records.changes === this.#read.changes))
      return this.#supplied
    this.#read = { records, changes: records.changes }
    this.#opened.clear()
    for (const [connection, { value }] of records.entries) {
      const plain = sealer!.open(purposeOf(connection), Buffer.from(value, 'base64'))
      if (plain !== undefined)
        this.#opened.set(connection, JSON.parse(Buffer.from(plain).toString()) as MeshCredentials)
    }
    return this.#supply()
  }

  /** Undefined removes them. `all` shows whether it has succeeded. In a cluster, only the leader writes. */
  async put(connection: string, credentials: MeshCredentials | undefined): Promise<void> {
    const { cluster, sealer } = this.#context
    if (cluster === undefined) {
      if (credentials === undefined) this.#opened.delete(connection)
      else this.#opened.set(connection, credentials)
      return this.#supply()
    }
    if (!cluster.isLeader()) return
    const sealed = credentials && sealer!.seal(purposeOf(connection), Buffer.from(JSON.stringify(credentials)))
    const writes = [{ key: connection, value: sealed === undefined ? null : Buffer.from(sealed).toString('base64') }]
    await cluster
      .submit({ kind: 'records', actor: cluster.systemActor, table: 'consul', writes })
      .catch(() => undefined)
    return this.refresh()
  }

  #supply(): Promise<void> {
    const named = [...this.#opened].map(([connection, one]) => ({ name: meshCertificateName(connection), ...one }))
    this.#supplied = this.#context
      .supplyCertificates('consul', {
        keyPairs: named.map(({ name, leaf: { chain, key } }) => ({ name, chain, key })),
        authorities: named.map(({ name, roots }) => ({
          name,
          certificates: roots.certificates.join(''),
          revocations: '',
        })),
      })
      .catch(({ message }: Error) => this.#context.log('error', `mesh certificates were not applied: ${message}`))
    return this.#supplied
  }
}
