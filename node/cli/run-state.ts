/**
 * What `haechi run` keeps over a restart: its secret, the first names of renamed pools and members, logouts, and the
 * roles of database servers. Processes with the same configuration path share a directory, because one may replace
 * the other.
 */
import { hash, randomBytes } from 'node:crypto'
import { link, mkdir, readFile, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { ifPresent, replaceFile, syncDirectory } from '../../consensus/storage/durable-file.ts'
import { followRenames, noNames, type PersistenceNames } from '../config/change/persistence-names.ts'
import { entriesOf } from '../config/change/renames.ts'
import type { ExpandedDocument } from '../config/schema/document.ts'
import { hasAffinity } from '../config/schema/sticky.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { KeptRecords, KeptTable } from '../services/context.ts'
import { recordLimits, RecordStore, type RecordWrite } from '../state/records.ts'

export const minSecretBytes = 16
const secretBytes = 32
const namesFile = 'names.json'

interface StoredNames {
  readonly names: readonly (readonly [string, string])[]
  /** The `outlineOf` the document that the names belong to. */
  readonly outline: ExpandedDocument
}

/** A systemd unit without `StateDirectory` may have a user without a home, who can write only beside the logs. */
function stateRoot({ STATE_DIRECTORY, LOGS_DIRECTORY, XDG_STATE_HOME }: NodeJS.ProcessEnv): string {
  if (STATE_DIRECTORY) return STATE_DIRECTORY.split(':')[0]!
  if (LOGS_DIRECTORY) return join(LOGS_DIRECTORY.split(':')[0]!, '.state')
  return join(XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'haechi')
}

/** Only what `followRenames` compares, because the rest of a document has secrets. So may a discovery source. */
function outlineOf({ pools, listeners }: ExpandedDocument): ExpandedDocument {
  return {
    pools: pools
      .filter(hasAffinity)
      .map((pool) => ({
        name: pool.name,
        balance: 'hash',
        persistence: pool.persistence && { type: pool.persistence.type },
        members: [],
        discover: entriesOf(pool).map(({ name, server }) => ({ name, server: hash('sha256', server, 'base64url') })),
      })),
    listeners: listeners.map(({ name, vip, address, vips, addresses, port, protocol, pool, routes }) => ({
      name,
      vip,
      address,
      vips,
      addresses,
      port,
      protocol,
      pool,
      routes: routes.map((one) => ({
        name: one.name,
        hosts: one.hosts,
        paths: one.paths,
        pool: one.pool,
        pools: one.pools,
      })),
    })),
  } as unknown as ExpandedDocument
}

/** No method fails: without its directory, the proxy serves with a warning, and forgets at its exit. */
export class RunState {
  readonly #file: string
  readonly #log: Log
  readonly #env: NodeJS.ProcessEnv
  /** The content of the names' file. */
  #stored = ''
  readonly #unsaved: Record<KeptTable, Map<string, string | null>> = { logouts: new Map(), 'active-members': new Map() }
  #writing: Promise<void> = Promise.resolve()

  /** @param file of the configuration */
  constructor(file: string, log: Log, env: NodeJS.ProcessEnv = process.env) {
    this.#file = resolve(file)
    this.#log = log
    this.#env = env
  }

  async #directory(): Promise<string> {
    const directory = join(stateRoot(this.#env), `run-${hash('sha256', this.#file).slice(0, 16)}`)
    await mkdir(directory, { recursive: true, mode: 0o700 })
    return directory
  }

  #warn(consequence: string, error: unknown): void {
    this.#log('warn', `${consequence}; set STATE_DIRECTORY to a writable directory`, {
      error: (error as Error).message,
    })
  }

  /** Creates the secret at the first start. */
  async secret(): Promise<Buffer> {
    const created = randomBytes(secretBytes)
    try {
      const directory = await this.#directory()
      const file = join(directory, 'secret')
      const secret = (await ifPresent(readFile(file))) ?? (await createOnce(directory, file, created))
      if (secret.length < minSecretBytes) throw new Error(`${file} is too short`)
      return secret
    } catch (error) {
      this.#warn('the secret cannot be kept, so a restart will end sticky sessions, logins and challenges', error)
      return created
    }
  }

  /** The names for the first document, which may have been edited while no process ran. */
  async names(document: ExpandedDocument): Promise<PersistenceNames> {
    if (!document.pools.some(hasAffinity)) return noNames
    try {
      this.#stored = (await ifPresent(readFile(join(await this.#directory(), namesFile), 'utf8'))) ?? ''
      if (this.#stored === '') return noNames
      const { names, outline } = JSON.parse(this.#stored) as StoredNames
      return followRenames(outline, outlineOf(document), new Map(names))
    } catch (error) {
      this.#warn('the earlier names of pools and members cannot be read, so clients of renamed ones may move', error)
      return noNames
    }
  }

  /** Writes in the background, so that a stalled disk delays no reload. */
  keepNames(document: ExpandedDocument, names: PersistenceNames): void {
    if (this.#stored === '' && !document.pools.some(hasAffinity)) return
    const text = JSON.stringify({ names: [...names], outline: outlineOf(document) } satisfies StoredNames)
    this.#writing = this.#writing
      .then(async () => {
        if (text !== this.#stored) await replaceFile(await this.#directory(), namesFile, text, 0o600)
        this.#stored = text
        return undefined
      })
      .catch((error: unknown) => this.#warn('the names of pools and members cannot be kept over a restart', error))
  }

  async records(): Promise<KeptRecords> {
    const load = async (table: KeptTable): Promise<RecordStore> => {
      const store = new RecordStore()
      try {
        store.write(
          [...(await this.#read(table))].map(([key, value]) => ({ key, value })),
          1,
        )
      } catch (error) {
        this.#warn('earlier logouts and replaced database primaries cannot be read', error)
      }
      return store
    }
    const tables = { logouts: await load('logouts'), 'active-members': await load('active-members') }
    return { tables, keep: (table, writes) => this.#keep(table, writes) }
  }

  /** The file has a line `[key, value]` for each record, oldest first, so that an operator can delete one. */
  async #read(table: KeptTable): Promise<Map<string, string>> {
    const file = join(await this.#directory(), `${table}.jsonl`)
    const lines = ((await ifPresent(readFile(file, 'utf8'))) ?? '').split('\n').filter((line) => line.trim() !== '')
    const records = lines.map(parseRecord).filter((record) => record !== undefined)
    if (records.length < lines.length) this.#log('warn', `${file} has damaged lines, which are ignored`)
    return new Map(records.slice(-recordLimits.records))
  }

  /** Changes the file's own records, because a process that this one replaces may have added some. */
  #keep(table: KeptTable, writes: readonly RecordWrite[]): void {
    const unsaved = this.#unsaved[table]
    for (const { key, value } of writes) unsaved.set(key, value)
    this.#writing = this.#writing
      .then(async () => {
        if (unsaved.size === 0) return undefined
        const changes = [...unsaved]
        unsaved.clear()
        const records = await this.#read(table)
        for (const [key, value] of changes) {
          if (value === null) records.delete(key)
          else records.set(key, value)
        }
        const text = [...records].map((record) => `${JSON.stringify(record)}\n`).join('')
        return replaceFile(await this.#directory(), `${table}.jsonl`, text, 0o600)
      })
      .catch((error: unknown) => this.#warn('a restart will forget logouts and replaced database primaries', error))
  }

  /** Resolves when the names and the records are on disk. */
  get written(): Promise<void> {
    return this.#writing
  }
}

function parseRecord(line: string): [key: string, value: string] | undefined {
  try {
    const [key, value] = JSON.parse(line) as unknown[]
    if (typeof key !== 'string' || typeof value !== 'string') return undefined
    JSON.parse(value)
    return [key, value]
  } catch {
    return undefined
  }
}

/** Of processes that start together, the first one's content wins. @returns the file's content */
async function createOnce(directory: string, file: string, content: Buffer): Promise<Buffer> {
  const draft = `draft-${randomBytes(8).toString('hex')}`
  await replaceFile(directory, draft, content, 0o600)
  try {
    await link(join(directory, draft), file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  } finally {
    await rm(join(directory, draft))
  }
  await syncDirectory(directory)
  return readFile(file)
}
