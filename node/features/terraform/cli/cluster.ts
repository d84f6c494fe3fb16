/** The provider's API client. It moves to the next node when one fails. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ManagerView } from '../../../api/contract/schemas/managers.ts'
import type { ApiProblem } from '../../../api/contract/types.ts'
import { request, ConnectionFailed, type ApiAnswer, type ApiRequest, type Target } from '../../../cli/core/client.ts'
import { isUntrusted } from '../../../cli/core/connection.ts'
import { isUnencrypted, readCredentials, remoteTargets, serverUrl } from '../../../cli/core/credentials.ts'
import { isFields, type Fields } from '../../../config/values/fields.ts'
import { hasUnknown, Refused } from './resource.ts'
import { basedOn } from '../../../cli/core/base-revision.ts'

interface Settings {
  readonly endpoints?: readonly string[]
  readonly token?: string
  readonly caCertificate?: string
  readonly directory?: string
  readonly retrySeconds?: number
  readonly accept?: readonly string[]
}

interface Revision {
  readonly revision: number
  readonly document: Fields
}

const retryPauseMs = 500
const temporaryStatuses = [429, 502, 503, 504]

function targetsOf(settings: Settings, env: NodeJS.ProcessEnv): Target[] {
  if (settings.endpoints !== undefined && settings.directory !== undefined)
    throw new Refused('Set `endpoints` or `directory`, not both.')
  const named = settings.endpoints ?? env['HAECHI_SERVER']?.match(/[^,\s]+/g) ?? undefined
  const directory = settings.directory ?? (named === undefined ? env['HAECHI_DIR'] : undefined)
  if (directory) return [{ socketPath: join(directory, 'api.sock') }]
  const { current } = readCredentials(env)
  const urls = (named ?? (current ? [current] : [])).map(serverUrl)
  if (urls.length === 0)
    throw new Refused('No node is configured. Set `endpoints` or HAECHI_SERVER, or run `haechi login`.')
  const unencrypted = urls.find(isUnencrypted)
  if (unencrypted !== undefined) throw new Refused(`${unencrypted} would get the token unencrypted. Use https.`)
  return remoteTargets(urls, { token: settings.token, ca: settings.caCertificate }, env)
}

export const problemOf = ({ body }: ApiAnswer): Partial<ApiProblem> =>
  isFields(body) ? (body as Partial<ApiProblem>) : {}
export const failureText = (response: ApiAnswer): string =>
  `${problemOf(response).detail ?? 'Unexpected response'} (status ${response.status})`

export class Cluster {
  /** False while the provider block depends on resources that do not exist yet. */
  readonly isKnown: boolean
  /** The ids of the only hard effects that are allowed, or `all`. */
  readonly accepted: readonly string[]
  readonly #targets: readonly Target[]
  readonly #retryMs: number
  readonly #stopped: AbortSignal
  #preferred = 0
  #snapshot: Promise<Revision> | undefined

  constructor(settings: Settings, env: NodeJS.ProcessEnv, stopped: AbortSignal) {
    this.isKnown = !hasUnknown(settings)
    this.accepted = this.isKnown ? (settings.accept ?? []) : []
    this.#targets = this.isKnown ? targetsOf(settings, env) : []
    this.#retryMs = this.isKnown ? 1000 * (settings.retrySeconds ?? 60) : 0
    this.#stopped = stopped
  }

  /** The first final response. With `wasResent`, an earlier attempt may have taken effect. */
  async send(
    method: string,
    path: string,
    options: Pick<ApiRequest, 'body' | 'headers'> = {},
  ): Promise<ApiAnswer & { readonly wasResent: boolean }> {
    if (!this.isKnown) throw new Refused('The provider block has values that are known only after apply.')
    // A plan is made from the snapshot. What others have changed since is no part of it.
    const base = path.startsWith('/config/validate') ? await this.#snapshot : undefined
    const headers = { 'haechi-manager': 'terraform', ...(base && basedOn(base.revision)), ...options.headers }
    const deadline = performance.now() + this.#retryMs
    const first = this.#preferred
    for (let round = 0; ; round++) {
      const causes: string[] = []
      let unverified = 0
      for (const offset of this.#targets.keys()) {
        const index = (first + offset) % this.#targets.length
        const target = this.#targets[index]!
        const name = 'url' in target ? target.url : target.socketPath
        try {
          const response = await request(target, { method, path: `/api/v1${path}`, ...options, headers })
          if (!temporaryStatuses.includes(response.status)) {
            this.#preferred = index
            return { ...response, wasResent: round + offset > 0 }
          }
          causes.push(`${name}: ${failureText(response)}`)
        } catch (error) {
          if (!(error instanceof ConnectionFailed)) throw error
          if (isUntrusted(error) || error.code.includes('CERT')) unverified++
          causes.push(`${name}: ${error.message}`)
        }
      }
      if (unverified === causes.length)
        throw new Refused(`TLS verification failed; check \`ca_certificate\`. ${causes.join('; ')}`)
      if (performance.now() >= deadline || this.#stopped.aborted)
        throw new Refused(`No node could serve the request. ${causes.join('; ')}`)
      await sleep(retryPauseMs)
    }
  }

  /** The newest revision of the configuration. */
  async latest(): Promise<Revision> {
    const response = await this.send('GET', '/config?consistency=linearizable')
    if (response.status !== 200 || !isFields(response.body) || !isFields(response.body['document']))
      throw new Refused(failureText(response))
    return response.body as unknown as Revision
  }

  /** The paths of the objects that have Terraform as their manager. */
  async managedPaths(): Promise<ReadonlySet<string>> {
    const response = await this.send('GET', '/config/managers')
    if (response.status !== 200) throw new Refused(failureText(response))
    return new Set((response.body as ManagerView[]).find(({ manager }) => manager === 'terraform')?.objects)
  }

  /** The configuration that all resources of one plan are compared with. */
  async snapshot(): Promise<Fields> {
    return (await (this.#snapshot ??= this.latest())).document
  }
}
