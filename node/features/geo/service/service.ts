/** Keeps the databases that the document names in shared memory, once per node, and looks up addresses for the API. */
import type { ConfigurationDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { GeoDatabase } from '../../../traffic/proxy/geo/database.ts'
import { Locator, type GeoChannel, type GeoMemory } from '../../../traffic/proxy/geo/locator.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import { FileService, type NodeFile } from '../../../services/file-service.ts'

const roles = ['country', 'asn'] as const

interface Loaded {
  readonly sha256: string
  readonly memory: SharedArrayBuffer
  readonly builtEpochMs: number
}

export class GeoService implements Service {
  readonly locator: Locator
  readonly #context: ServiceContext
  readonly #files: FileService
  readonly #published: { state: GeoMemory | undefined } = { state: undefined }
  #names: NonNullable<ConfigurationDocument['geoDatabases']> = {}
  #loaded: { readonly [Role in keyof GeoMemory]?: Loaded | undefined } = {}

  constructor(context: ServiceContext) {
    this.#context = context
    this.#files = context.services.get(FileService)
    this.locator = new Locator(this.#published)
    this.#files.onChange(() => this.#update())
  }

  get countryDatabase(): SharedArrayBuffer | undefined {
    return this.#loaded.country?.memory
  }

  configure({ geoDatabases = {} }: EffectiveDocument): void {
    this.#names = geoDatabases
    this.#update()
  }

  locate(address: string): ReturnType<Locator['locate']> {
    return this.locator.locate(address)
  }

  metrics(page: Page): void {
    const used = roles.flatMap((database) => {
      const file = this.#names[database]
      return file === undefined ? [] : [{ labels: { database, file }, loaded: this.#loaded[database] }]
    })
    page.gauge(
      'haechi_geo_database_loaded',
      '1 if the database is loaded; with 0, the access rules that need it deny every client.',
      used.map(({ labels, loaded }) => [labels, Number(loaded !== undefined)]),
    )
    page.gauge(
      'haechi_geo_database_build_timestamp_seconds',
      'When the publisher built the database.',
      used.flatMap(({ labels, loaded }) =>
        loaded === undefined ? [] : [[labels, loaded.builtEpochMs / 1000] as const],
      ),
    )
  }

  /** Synchronous, so that workers get a database before the rules that need it, which would deny all clients. */
  #update(): void {
    const before = this.#loaded
    const country = this.#load(this.#names.country, [before.country, before.asn])
    const asn = this.#load(this.#names.asn, [country, before.asn, before.country])
    if (country === before.country && asn === before.asn) return
    this.#loaded = { country, asn }
    this.#published.state = { country: country?.memory, asn: asn?.memory }
    this.#context.channels.get<GeoChannel>('geo').publish(this.#published.state)
  }

  #load(name: string | undefined, present: readonly (Loaded | undefined)[]): Loaded | undefined {
    if (name === undefined) return undefined
    try {
      const file = this.#files.get(name)
      if (file === undefined) throw new Error('there is no such file')
      return present.find((loaded) => loaded?.sha256 === file.sha256) ?? share(file)
    } catch (error) {
      this.#context.log('error', `the geo database ${name} cannot be loaded: ${(error as Error).message}`)
      return undefined
    }
  }
}

function share(file: NodeFile): Loaded {
  const bytes = file.readSync()
  const { builtEpochMs } = new GeoDatabase(bytes)
  const memory = new SharedArrayBuffer(bytes.length)
  new Uint8Array(memory).set(bytes)
  return { sha256: file.sha256, memory, builtEpochMs }
}
