/** A cluster of two appliance nodes and a witness, set up only by seeds. */
import { randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import { once } from 'node:events'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { Hopeless, waitFor } from '../lab/wait.ts'
import { ask, overview, signIn, type Headers } from './api.ts'
import type { ImageLab, MachineWish } from './lab.ts'
import type { Machine } from './machine.ts'
import { addressOf, ports, servedDocument, settingsOf, type MemberName, type SharedSecrets } from './plan.ts'

/** The server behind the VIP: responds with its name. */
export async function startBackend(): Promise<void> {
  const server = createServer((_request, response) => response.setHeader('Content-Type', 'text/plain').end('backend\n'))
  server.keepAliveTimeout = 120_000
  server.listen(ports.backend, addressOf('backend'))
  await once(server, 'listening')
}

const memberNames: readonly MemberName[] = ['node1', 'node2', 'witness']

/** Replaces the initial password, which must be changed. */
export const chosenPassword = 'three small guardians of the gate'

export class ImageCluster {
  readonly #lab: ImageLab
  readonly #settings: object
  readonly #document: object
  readonly #machines = new Map<MemberName, Machine>()
  readonly #shared: SharedSecrets = {
    secret: randomBytes(32).toString('hex'),
    password: randomBytes(12).toString('base64url'),
  }
  #headers: Headers | undefined

  /** `settings`: additions to every seed. `document`: the cluster's first configuration. */
  constructor(lab: ImageLab, settings: object = {}, document: object = servedDocument) {
    this.#document = document
    this.#settings = settings
    this.#lab = lab
  }

  /**
   * Creates and boots all machines at once. `more` overrides their options. The disk is larger than the image by
   * default.
   */
  async start(
    names: readonly MemberName[] = memberNames,
    more: Omit<MachineWish, 'name' | 'settings'> = { diskGiB: 8 },
  ): Promise<void> {
    for (const name of names) {
      const settings = { ...settingsOf(name, this.#shared, this.#document), ...this.#settings }
      const machine = await this.#lab.machine({ name, settings, ...more })
      this.#machines.set(name, machine)
      await machine.start()
    }
  }

  /** The cluster's join secret. */
  get secret(): string {
    return this.#shared.secret
  }

  /** The initial password of `admin`. */
  get firstPassword(): string {
    return this.#shared.password
  }

  machine(name: string): Machine {
    const machine = this.#machines.get(name as MemberName)
    if (machine === undefined) throw new Error(`no machine ${name}`)
    return machine
  }

  /** Signs in as the administrator, the first time with the password of the seed. */
  async administrator(): Promise<Headers> {
    this.#headers ??= await waitFor(
      'sign-in with the first password',
      () => signIn('node1', this.#shared.password, chosenPassword),
      { timeoutMs: 900_000, everyMs: 2000 },
    )
    return this.#headers
  }

  /** The cluster status from a node. */
  async overview(name: MemberName): Promise<ClusterOverview> {
    return await overview(name, await this.administrator())
  }

  /** Puts a document in place of the current one, through a node. @throws Error with the problems it has. */
  async apply(document: object, through: MemberName = 'node1'): Promise<void> {
    const headers = await this.administrator()
    await waitFor(
      'configuration applied',
      async () => {
        const { revision } = (await ask(through, '/config', { headers })).body as { revision: number }
        const answer = await ask(through, '/config?accept=all', {
          method: 'PUT',
          body: document,
          headers: { ...headers, 'If-Match': `"${revision}"` },
        })
        if (answer.status === 422) throw new Hopeless(JSON.stringify(answer.body))
        return answer.status === 200 ? true : `${answer.status} ${JSON.stringify(answer.body)}`
      },
      { timeoutMs: 60_000, everyMs: 1000 },
    )
  }

  /** Waits until all nodes are reachable voters and the VIP has one holder. Returns the holder. */
  async whole(through: MemberName, timeoutMs: number): Promise<string> {
    const found = await waitFor(
      `a whole cluster, as ${through} sees it`,
      async () => {
        const view = await this.overview(through)
        if (!view.quorum) return 'no leader'
        if (view.dynamicQuorum !== undefined) return 'the normal quorum is not back yet'
        const missing = [...this.#machines.keys()].filter(
          (name) => !view.nodes.some(({ id, voter, reachable }) => id === name && voter && reachable),
        )
        if (missing.length > 0) return `missing: ${missing.join(', ')}`
        const holder = view.vips[0]?.holder
        return holder === undefined || holder === '' ? 'nobody holds the VIP' : { holder }
      },
      { timeoutMs, everyMs: 4000 },
    )
    return found.holder
  }
}
