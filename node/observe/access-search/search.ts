/** Searches the access logs of all nodes. Each node scans its own files, and sends only the matches. */
import { Check } from 'typebox/schema'
import { isStorageStalled } from '../../base/threads/storage-flag.ts'
import { mergeScans } from './merge.ts'
import { scanLog } from './scan.ts'
import { type AccessSearchView, Cursor, Scan, ScanRequest } from './schemas.ts'
import { completesWithin } from '../../base/disk/deadline.ts'

const topic = 'access-search'
const scanMs = 1000
const maxQueuedScans = 8

interface Options {
  readonly nodeId: string
  /** Path of the current log file. */
  readonly path: string
  /** The part of `Peers` (../../services/peers.ts) that is used here. */
  readonly peers: {
    readonly otherNodes: readonly string[]
    listen(topic: string, listener: (from: string, body: unknown) => unknown): void
    query(
      topic: string,
      body: unknown,
      limitMs: number,
      nodes: readonly string[],
    ): Promise<{ readonly byNode: ReadonlyMap<string, unknown> }>
  }
  /** How long to wait for the other nodes. Default: `responseMs`. */
  readonly waitMs?: number
}

const responseMs = 3000

export class AccessSearch {
  readonly #options: Options
  /** Scans run one after the other, so that a stalled disk holds a single thread. */
  #queue: Promise<unknown> = Promise.resolve()
  #queued = 0

  constructor(options: Options) {
    this.#options = options
    // A filter field of a newer version fails the check: ignoring it would return lines that do not match.
    options.peers.listen(topic, (_from, body) => (Check(ScanRequest, body) ? this.#scan(body) : null))
  }

  /** The nodes that serve traffic, reachable or not. */
  get nodes(): readonly string[] {
    return [this.#options.nodeId, ...this.#options.peers.otherNodes]
  }

  /** One page. A node that is missing from it is left out of the following pages. */
  async search(request: ScanRequest): Promise<Omit<AccessSearchView, 'stdoutListeners'>> {
    const { nodeId, peers, waitMs = responseMs } = this.#options
    const nodes = request.cursor.map(({ node }) => node)
    const others = peers.otherNodes.filter((node) => nodes.includes(node))
    const [own, { byNode }] = await Promise.all([this.#scan(request), peers.query(topic, request, waitMs, others)])
    const scans = new Map<string, Scan>(own === null ? [] : [[nodeId, own]])
    for (const [node, scan] of byNode) if (Check(Scan, scan)) scans.set(node, scan)
    const { entries, cursor } = mergeScans(scans, request.limit)
    return {
      entries,
      next: cursor.length === 0 ? null : Buffer.from(JSON.stringify(cursor)).toString('base64url'),
      missingNodes: nodes.filter((node) => !scans.has(node)),
      lacksFields: [...scans.values()].some(({ lacksFields }) => lacksFields),
    }
  }

  /** @returns null: this node is not asked, is busy, or cannot read its log */
  async #scan({ filter, limit, cursor }: ScanRequest): Promise<Scan | null> {
    const { nodeId, path } = this.#options
    const own = cursor.find(({ node }) => node === nodeId)
    if (own === undefined || this.#queued >= maxQueuedScans || isStorageStalled()) return null
    const deadlineMs = performance.now() + scanMs
    this.#queued++
    const scan = this.#queue
      .then(() => scanLog(path, { filter, limit, before: own.before, deadlineMs }))
      .catch(() => null)
      .finally(() => this.#queued--)
    this.#queue = scan
    return (await completesWithin(scan, responseMs)) ? scan : null
  }
}

/** Reads the `next` of a page. @returns undefined: the text is not a cursor */
export function readCursor(text: string): Cursor | undefined {
  try {
    const cursor: unknown = JSON.parse(Buffer.from(text, 'base64url').toString())
    return Check(Cursor, cursor) ? cursor : undefined
  } catch {
    return undefined
  }
}
