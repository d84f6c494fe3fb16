/**
 * Where the members were reached besides their addresses of record. Kept over a restart: the network of those addresses may be the one that is
 * dead just then, and nobody could say where else.
 */
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import type { NodeId } from '../core/types.ts'
import { replaceFile } from '../storage/durable-file.ts'

const file = 'networks.json'
/** As many as a member tells. */
const maxAddresses = 64

export class KnownNetworks {
  readonly #directory: string
  readonly #addresses: Map<NodeId, readonly string[]>
  #writing = Promise.resolve()

  constructor(directory: string) {
    this.#directory = directory
    this.#addresses = read(directory)
  }

  /** Undefined: nothing is known. */
  of(id: NodeId): readonly string[] | undefined {
    return this.#addresses.get(id)
  }

  remember(id: NodeId, addresses: readonly string[]): void {
    if (addresses.join() === this.#addresses.get(id)?.join()) return
    this.#addresses.set(id, addresses)
    // What is lost with a full disk is told again.
    this.#writing = this.#writing
      .then(() => replaceFile(this.#directory, file, `${JSON.stringify(Object.fromEntries(this.#addresses))}\n`))
      .catch(() => undefined)
  }

  /** Resolves when nothing is being written. */
  settled(): Promise<void> {
    return this.#writing
  }
}

/** A file that is no such file says nothing: it is only a help. */
function read(directory: string): Map<NodeId, readonly string[]> {
  try {
    const known = JSON.parse(readFileSync(join(directory, file), 'utf8')) as unknown
    if (typeof known !== 'object' || known === null) return new Map()
    return new Map(
      Object.entries(known).flatMap(([id, addresses]) => {
        const isValid =
          Array.isArray(addresses) &&
          addresses.length <= maxAddresses &&
          addresses.every((address) => typeof address === 'string' && isIP(address) !== 0)
        return isValid ? [[id, addresses as string[]]] : []
      }),
    )
  } catch {
    return new Map()
  }
}
