/** Gives every node a copy of every sheet. A small sheet is sent when it changes; others are fetched in parts. */
import type { Peers } from '../../../services/peers.ts'
import { isSheetName, type SheetFiles } from './sheet-files.ts'

const partBytes = 128 * 1024
const maxParts = 32
const queryLimitMs = 3000

interface Part {
  readonly bytes: Uint8Array
  readonly size: number
}

export class Copies {
  readonly #peers: Peers
  readonly #files: SheetFiles

  /** @param publish brings this node's own sheet up to date */
  constructor(nodeId: string, peers: Peers, files: SheetFiles, publish: () => void) {
    this.#peers = peers
    this.#files = files
    peers.listen('report-sheet', (_from, body) => {
      const { name, bytes } = body as Record<string, unknown>
      if (isSheetName(name) && bytes instanceof Uint8Array) files.put(name, Uint8Array.from(bytes))
    })
    peers.listen('report-names', async (_from, month) => {
      await files.open()
      publish()
      return files.names(String(month))
    })
    peers.listen('report-part', async (_from, body): Promise<Part | null> => {
      const { node, name, offset } = body as { node: unknown; name: unknown; offset: number }
      const bytes = node === nodeId && isSheetName(name) ? await files.bytesOf(name) : undefined
      return bytes === undefined ? null : { bytes: bytes.subarray(offset, offset + partBytes), size: bytes.length }
    })
  }

  send(name: string, bytes: Uint8Array): void {
    if (bytes.length <= partBytes && this.#peers.otherNodes.length > 0)
      this.#peers.broadcast('report-sheet', { name, bytes })
  }

  /** Fetches the sheets of a month that are newer elsewhere. @returns the nodes that have not delivered theirs */
  async complete(month: string): Promise<string[]> {
    const { byNode, missing } = await this.#peers.query('report-names', month, queryLimitMs)
    const failed = [...missing]
    for (const [node, names] of byNode) {
      if (!Array.isArray(names) || !(await this.#fetchAll(node, names.filter(isSheetName)))) failed.push(node)
    }
    return failed.sort()
  }

  async #fetchAll(node: string, names: readonly string[]): Promise<boolean> {
    let hasAll = true
    for (const name of names) {
      if (!this.#files.wants(name)) continue
      const bytes = await this.#fetch(node, name)
      if (bytes === undefined) return false
      if (bytes !== null) this.#files.put(name, bytes)
      hasAll &&= !this.#files.wants(name)
    }
    return hasAll
  }

  /** Null: the node no longer has this version. Undefined: it does not respond. */
  async #fetch(node: string, name: string): Promise<Uint8Array | null | undefined> {
    const parts: Uint8Array[] = []
    for (let offset = 0; parts.length < maxParts; offset += partBytes) {
      const { byNode } = await this.#peers.query('report-part', { node, name, offset }, queryLimitMs, [node])
      const part = byNode.get(node) as Part | null | undefined
      if (part === null) return null
      if (!(part?.bytes instanceof Uint8Array)) return undefined
      parts.push(part.bytes)
      if (offset + partBytes >= part.size) return Buffer.concat(parts)
    }
    return null
  }
}
