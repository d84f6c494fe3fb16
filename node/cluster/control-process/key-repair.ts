/** Restores a member's damaged identity and keys at a start: from the spare copies, and ca.key also from another node. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Credentials } from '../../../consensus/contract/consensus.ts'
import { loadCredentials, loadIdentity, type Identity } from '../../../consensus/identity/identity.ts'
import { isKeyOf } from '../../../consensus/identity/file-checks.ts'
import { readIntactFiles, restoreFromSpare } from '../../../consensus/identity/spare.ts'
import { fetchAuthorityKey } from '../../../consensus/recovery/rescue-client.ts'
import { replaceFile } from '../../../consensus/storage/durable-file.ts'
import type { LocalNode } from '../failover/local-node.ts'

export const keyRetryMs = 1000
const failuresPerLogLine = 60

/** Rejects if the member cannot start with what is left. */
export async function restoreKeys(directory: string, warn: (text: string) => void): Promise<Identity> {
  const restored = await restoreFromSpare(directory)
  if (restored.length > 0) warn(`damaged or missing files were restored from spare/: ${restored.join(', ')}`)
  const identity = loadIdentity(directory)
  loadCredentials(directory)
  return identity
}

/** Fetches a damaged ca.key. The node votes meanwhile, but a proxy without that key could not read its secrets. */
export class AuthorityKey {
  readonly #directory: string
  readonly #node: LocalNode<'log' | 'consensus'>
  readonly #credentials: Credentials
  #isIntact: boolean
  #isFetching = false
  #failures = 0

  /** Reads the disk, so call it before consensus starts. */
  constructor(directory: string, node: LocalNode<'log' | 'consensus'>) {
    this.#directory = directory
    this.#node = node
    this.#credentials = loadCredentials(directory)
    const files = readIntactFiles(directory)
    this.#isIntact = files === undefined || files.authorityKey !== undefined
  }

  /** Returns whether the key is intact. If not, it starts an attempt to get it. */
  ensure(): boolean {
    if (!this.#isIntact && !this.#isFetching) void this.#fetch()
    return this.#isIntact
  }

  async #fetch(): Promise<void> {
    const { log, consensus } = this.#node
    this.#isFetching = true
    try {
      // An operator may have put it back.
      if (!isKeyOf(this.#credentials.ca, await readFile(join(this.#directory, 'ca.key'), 'utf8').catch(() => ''))) {
        const key = await fetchAuthorityKey(
          this.#credentials,
          consensus.status().peers.map(({ peer }) => peer),
        )
        if (key === undefined) throw new Error('no other node has provided it')
        await replaceFile(this.#directory, 'ca.key', key, 0o600)
        log('warn', 'ca.key was damaged or missing, and was copied from another node')
      }
      this.#isIntact = true
    } catch (error) {
      if (this.#failures++ % failuresPerLogLine === 0)
        log(
          'error',
          `this node cannot serve: ca.key is damaged or missing, and ${(error as Error).message}. Run haechi recover`,
        )
    }
    this.#isFetching = false
  }
}
