/** Provides the Consul source. The code of Consul Connect is loaded when the first source uses it. */
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import { meshDeadlines } from './mesh-status.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Sources } from '../../../traffic/discovery/source/source.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import type { MeshView } from '../api-schemas.ts'
import type { Connect } from './connect.ts'
import { watchConsul } from './consul.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importConnect = waitingDisk.lazy(() => import('./connect.ts'))

export class ConsulService implements Service {
  readonly #context: ServiceContext
  #connect: Connect | undefined

  constructor(context: ServiceContext) {
    this.#context = context
  }

  sources = (): Sources => ({
    consul: async (context) =>
      context.settings.connect === true ? (await this.#load()).watch(context) : watchConsul(context),
  })

  /** The node waits for this hook, so after a start it has its stored certificates before it becomes ready. */
  async listen(document: EffectiveDocument): Promise<void> {
    if (document.pools.some(({ discover }) => discover?.some(({ connect }) => connect === true))) await this.#load()
    await this.#connect?.configure(document)
  }

  stateChanged = (): void => this.#connect?.stateChanged()
  everySecond = (): void => this.#connect?.everySecond()
  meshes = (): MeshView[] => this.#connect?.views() ?? []
  troubles = (): NodeTrouble[] => this.#connect?.troubles() ?? []
  dependencies = (): Dependency[] => this.meshes().flatMap(meshDeadlines)
  poolFault: Connect['poolFault'] = (pool, cause) => this.#connect?.poolFault(pool, cause)
  metrics = (page: Page): void => this.#connect?.metrics(page)
  stop = (): void => this.#connect?.stop()

  async #load(): Promise<Connect> {
    const loaded = await importConnect()
    return (this.#connect ??= new loaded.Connect(this.#context))
  }
}
