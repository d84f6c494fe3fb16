/** Creates the services of a node, and calls their hooks. */
import { hkdfSync } from 'node:crypto'
import type { EffectiveDocument } from '../config/schema/document.ts'
import { Page } from '../observe/metrics/metrics.ts'
import type { RouteTable } from '../traffic/proxy/route/table.ts'
import type { ClusterServiceContext, Service, ServiceContext } from './context.ts'
import type { Steps } from '../base/slices/steps.ts'

export type ServiceClass<Context = ClusterServiceContext, Instance = Service> = new (context: Context) => Instance
type Hooks = Required<Service>

export interface ServicesOptions extends Omit<ServiceContext, 'key' | 'services'> {
  /** The secret of the cluster, from which the keys of the services are derived. */
  readonly secret: Uint8Array
}

export class Services {
  readonly #context: ServiceContext
  /** In the order of their hooks: a service comes after those that its constructor gets. */
  readonly #all = new Map<ServiceClass, Service>()

  constructor(classes: readonly ServiceClass[], { secret, ...options }: ServicesOptions) {
    // Nodes of all versions must derive the same keys, so the label is fixed.
    const key = (purpose: string): Uint8Array =>
      new Uint8Array(hkdfSync('sha256', secret, '', `haechi edge ${purpose}`, 32))
    this.#context = { ...options, key, services: this }
    for (const Class of classes) this.get(Class)
  }

  /** The node's one instance of a class. Only a cluster node may ask for a class that needs a cluster. */
  get<Instance extends Service>(Class: ServiceClass<ClusterServiceContext, Instance>): Instance {
    if (!this.#all.has(Class)) this.#all.set(Class, new Class(this.#context as ClusterServiceContext))
    return this.#all.get(Class) as Instance
  }

  /** Calls a hook of every service that has it, and returns the results. */
  call<Name extends keyof Hooks>(name: Name, ...parameters: Parameters<Hooks[Name]>): ReturnType<Hooks[Name]>[] {
    const results: ReturnType<Hooks[Name]>[] = []
    for (const service of this.#all.values()) {
      const hook = service[name]
      if (hook !== undefined) results.push(Reflect.apply(hook, service, parameters) as ReturnType<Hooks[Name]>)
    }
    return results
  }

  /** Like `call`, and resolves when all hooks have finished. */
  async wait<Name extends keyof Hooks>(name: Name, ...parameters: Parameters<Hooks[Name]>): Promise<void> {
    await Promise.all(this.call(name, ...parameters))
  }

  extendTable(document: EffectiveDocument, table: RouteTable): RouteTable {
    return [...this.#all.values()].reduce((last, service) => service.extendTable?.(document, last) ?? last, table)
  }

  *prepare(document: EffectiveDocument): Steps {
    for (const steps of this.call('prepare', document)) yield* steps
  }

  configure(document: EffectiveDocument): void {
    this.call('configure', document)
    // A start or a snapshot replaces the state without a new entry, and is always followed by the document.
    this.call('stateChanged')
  }

  metrics(): Page {
    const page = new Page()
    this.call('metrics', page)
    return page
  }
}
