/** Keeps the archives that routes name in shared memory, once per node, and reports counters and unreadable folders. */
import { coded } from '../../../../messages/message.ts'
import type { NodeReport } from '../../../observe/report.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { FileService } from '../../../services/file-service.ts'
import { countersPerWorker, Result, type SharedArchive, type StaticChannel } from '../filter/channel.ts'
import { staticUses } from '../values.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { readArchive, shareArchive } from './archive.ts'
import { unreadableFolders, type UnreadableFolder } from './folders.ts'

const keepUnusedSeconds = 5
const folderCheckSeconds = 10

export class StaticService implements Service {
  readonly #context: ServiceContext
  readonly #files: FileService
  readonly #channel: ServiceChannel<StaticChannel>
  readonly #archives = new Map<string, SharedArchive | 'loading'>()
  #names: ReadonlySet<string> = new Set()
  #counters: Float64Array | undefined
  #idleSeconds = 0
  /** Archives are unpacked one at a time. */
  #queue = Promise.resolve()
  /** Undefined while no route serves a directory. */
  #document: EffectiveDocument | undefined
  #secondsToCheck = 0
  #isChecking = false
  /** The directories that failed the last check. */
  #suspects: ReadonlySet<string> = new Set()
  #unreadable: readonly UnreadableFolder[] = []

  constructor(context: ServiceContext) {
    this.#context = context
    this.#channel = context.channels.get('static')
    this.#files = context.services.get(FileService)
    this.#files.onChange(() => this.#update())
  }

  configure(document: EffectiveDocument): void {
    const uses = staticUses(document)
    this.#names = new Set(uses.flatMap(({ settings }) => settings.archive ?? []))
    if (uses.length > 0 && this.#counters === undefined) {
      const bytes = this.#channel.workers * countersPerWorker * Float64Array.BYTES_PER_ELEMENT
      this.#counters = new Float64Array(new SharedArrayBuffer(bytes))
      this.#publish()
    }
    this.#idleSeconds = 0
    this.#document = uses.some(({ settings }) => settings.directory !== undefined) ? document : undefined
    this.#secondsToCheck = 0
    this.#update()
  }

  report(): Pick<NodeReport, 'unreadableFolders'> {
    const list = this.#unreadable.map(({ listener, detail }) => ({ listener, ...coded('detail', detail) }))
    return list.length === 0 ? {} : { unreadableFolders: list }
  }

  /** A folder must fail two checks in a row, because a deployment may replace it. */
  async checkFolders(): Promise<void> {
    this.#secondsToCheck = folderCheckSeconds
    this.#isChecking = true
    const found = this.#document === undefined ? [] : await unreadableFolders(this.#document)
    this.#isChecking = false
    const logged = new Set(this.#unreadable.map(({ detail }) => detail.text))
    this.#unreadable = found.filter(({ directory }) => this.#suspects.has(directory))
    this.#suspects = new Set(found.map(({ directory }) => directory))
    for (const { listener, detail } of this.#unreadable)
      if (!logged.has(detail.text)) this.#context.log('warn', `listener ${listener}: ${detail.text}`)
  }

  /** Workers get a table later than a state, so an archive stays for a while after its last route has gone. */
  everySecond(): void {
    if (!this.#isChecking && --this.#secondsToCheck <= 0) void this.checkFolders()
    if (++this.#idleSeconds !== keepUnusedSeconds) return
    const unused = [...this.#archives.keys()].filter((name) => !this.#names.has(name))
    for (const name of unused) this.#archives.delete(name)
    if (unused.length > 0) this.#publish()
  }

  metrics(page: Page): void {
    const counters = this.#counters
    if (counters === undefined) return
    const total = (counter: number): number =>
      counters.reduce((sum, value, i) => (i % countersPerWorker === counter ? sum + value : sum), 0)
    page.counter(
      'haechi_static_requests_total',
      'Requests for static files, by result.',
      Object.entries(Result).map(([result, counter]) => [{ result }, total(counter)]),
    )
    page.gauge(
      'haechi_static_archive_loaded',
      '1 if the archive is in memory and can be served.',
      [...this.#names].map((file) => [{ file }, Number(typeof this.#archives.get(file) === 'object')]),
    )
  }

  /** A replaced archive is served until its new version is ready. Requests for a new one wait. */
  #update(): void {
    const added = [...this.#names].filter((name) => !this.#archives.has(name))
    for (const name of added) this.#archives.set(name, 'loading')
    if (added.length > 0) this.#publish()
    for (const name of this.#names) this.#queue = this.#queue.then(() => this.#load(name))
  }

  async #load(name: string): Promise<void> {
    const file = this.#files.get(name)
    const loaded = this.#archives.get(name)
    if (typeof loaded === 'object' && loaded.sha256 === file?.sha256) return
    try {
      if (file?.kind !== 'static-site') throw new Error('there is no such archive')
      this.#archives.set(name, await inSlices(shareArchive(await readArchive(await file.read()), file.sha256)))
    } catch (error) {
      this.#archives.delete(name)
      this.#context.log('error', `the archive ${name} cannot be loaded: ${(error as Error).message}`)
    }
    this.#publish()
  }

  #publish(): void {
    this.#channel.publish({ counters: this.#counters!, archives: new Map(this.#archives) })
  }
}
