/** One connection's controller: turns watched objects into certificates and a revision, and publishes the outcome. */
import { networkInterfaces } from 'node:os'
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises'
import { kubernetesMessages } from '../../messages/en.ts'
import { messageAt, MessageError, type Message } from '../../../../../messages/message.ts'
import type { Sealer } from '../../../../traffic/certificates/seal.ts'
import { certificateNamesOf } from '../../../../config/schema/certificate-names.ts'
import type { KubernetesController } from '../../schema.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { same } from '../../../../config/values/same.ts'
import { inSlices } from '../../../../base/slices/slices.ts'
import { sizeProblem } from '../../../../state/certificates.ts'
import { controllerActorName } from '../../../../state/revisions/controller-changes.ts'
import type { ClusterState } from '../../../../state/machine/state.ts'
import type { Actor, Outcome as CommandOutcome, Submission } from '../../../../state/types.ts'
import type { KubernetesClient } from '../client/types.ts'
import { gatewaySecretKeys } from '../gateway/certificates.ts'
import { gatewayPorts } from '../gateway/gateways.ts'
import { certificateName, controllerNameOf, ownerOf } from '../model/names.ts'
import { isIngressOfClass, isServiceOfClass, secretKeysOf } from '../model/objects.ts'
import type { Outcome } from '../model/plan.ts'
import { planDocument } from '../plan/plan.ts'
import { takenPorts } from '../model/ports.ts'
import { CredentialStore } from './credentials.ts'
import { Publisher } from './publisher.ts'
import { releasedOutcomes } from './released.ts'
import { SecretReader, type CheckedSecret } from './secrets.ts'
import { maxPorts } from '../services/service.ts'
import { stagePools } from '../plan/staging.ts'
import { Watches } from '../watches/watches.ts'
import { submitChange, type ChangeResult } from '../../../../changes/submit.ts'
import { rebasePlan } from './rebase.ts'
import { checkChange } from '../../../../changes/plan.ts'
import type { ClusterContext } from '../../../../changes/context.ts'
import type { Revision } from '../../../../config/revision/revision.ts'

/** What controllers need from the node. */
export interface Host extends ClusterContext {
  logEffects(connection: string, before: Revision, after: Revision): Promise<void>
}

/** The longest wait for the pods of a new pool. All other changes wait too. */
const discoveryWaitMs = 5000

export const controllerActor = ({ selfId }: Host): Actor => ({ name: controllerActorName, from: '', node: selfId })

/** @throws MessageError if the cluster does not take the command */
export async function commit(host: Host, submission: Submission): Promise<CommandOutcome> {
  return outcomeOf(await host.submit(submission))
}

function outcomeOf(result: ChangeResult): CommandOutcome {
  if ('denial' in result) throw new MessageError(kubernetesMessages.notApplied({ cause: result.denial.skipped }))
  if ('hardEffects' in result) throw new Error('the effects of a controller’s change are not assessed')
  if (result.ok) return result.outcome
  throw new MessageError(kubernetesMessages.notApplied({ cause: messageAt(result.refusal, 'detail') }))
}

export class Controller {
  readonly #connection: string
  readonly #host: Host
  readonly #client: KubernetesClient
  readonly #watches: Watches
  readonly #publisher: Publisher
  readonly #secrets = new SecretReader()
  readonly #cache = {}
  readonly #credentials = new CredentialStore()
  #isStopped = false

  /** Starts to watch at once. `onChange`: `reconcile` may have work. */
  constructor(connection: string, host: Host, client: KubernetesClient, onChange: () => void) {
    this.#connection = connection
    this.#host = host
    this.#client = client
    this.#watches = new Watches(client, onChange, () => this.#publisher.recheck())
    this.#publisher = new Publisher(client, host.selfId, this.#watches.latest)
  }

  /** Why Kubernetes cannot be read or written. */
  get error(): Message | string | undefined {
    return this.#watches.error ?? this.#publisher.error
  }

  /** What is not read, such as the Gateway API without its CRDs. */
  get notices(): readonly Message[] {
    return this.#watches.notices
  }

  stop(): void {
    this.#isStopped = true
    this.#watches.stop()
    this.#client.close()
  }

  /** `unlisted`: the lists are incomplete. `again`: the state changed meanwhile. Rejects if the cluster refuses. */
  async reconcile(settings: KubernetesController, sealer: Sealer): Promise<readonly Outcome[] | 'unlisted' | 'again'> {
    const [host, connection, watches] = [this.#host, this.#connection, this.#watches]
    const { active, document, membership, level } = host.state()
    const gateways = ownerOf(connection, 'Gateway', '')
    watches.gatewayApi.isServing = document.vips.some(({ managedBy }) => managedBy?.startsWith(gateways))
    if (!watches.isSynced) return 'unlisted'
    const objects = watches.input
    const { ingresses, services } = objects
    const ports = services
      .filter((one) => isServiceOfClass(one, settings.class))
      .flatMap(({ spec }) => spec?.ports?.slice(0, maxPorts) ?? [])
    const secretObjects = new Map(watches.secrets.objects)
    const secrets = new Map<string, CheckedSecret>()
    const secretKeys = ingresses.filter((one) => isIngressOfClass(one, settings.class)).flatMap(secretKeysOf)
    for (const key of new Set([...secretKeys, ...gatewaySecretKeys({ ...objects, settings })])) {
      // A new leader parses every stored certificate.
      if (secrets.size % 16 === 0) await turn()
      const name = certificateName(connection, key)
      const stored = host.state().certificate(name)
      secrets.set(key, await this.#secrets.check(key, secretObjects.get(key), { name, stored, sealer }))
    }
    const input = {
      ...objects,
      cache: this.#cache,
      level,
      active,
      connection,
      settings,
      secrets,
      credentials: await this.#credentials.begin(document, sealer),
      takenPorts: await takenPorts([...ports, ...gatewayPorts({ ...objects, settings }), { port: 80 }, { port: 443 }]),
      ownAddresses: ownAddresses(membership),
    }
    const plan = await watches.referenced.resolve(() => inSlices(planDocument(input)))
    if (plan === undefined) return 'unlisted'
    const actor = controllerActor(host)
    const named = new Set(certificateNamesOf(plan.document).map(({ name }) => name))
    const isNeeded = (name: string): boolean =>
      !this.#isStopped && named.has(name) && host.state().certificate(name) === undefined
    let isSecretRejected = !(await this.#credentials.store(isNeeded, sealer, async (certificate) => {
      const put = { kind: 'certificate-put', actor, certificate } as const
      const outcome = await commit(host, { ...put, summary: `Kubernetes connection ${connection}` })
      return outcome.code === 'ok' ? undefined : messageAt(outcome, 'detail')
    }))
    for (const [key, { update }] of secrets) {
      if (this.#isStopped || update === undefined || !named.has(update.name)) continue
      let refusal: Message | string | undefined = sizeProblem(update)
      if (refusal === undefined) {
        const put = { kind: 'certificate-put', actor, certificate: update } as const
        const outcome = await commit(host, { ...put, summary: `Secret ${key}` })
        if (outcome.code === 'ok') continue
        refusal = messageAt(outcome, 'detail')
      }
      this.#secrets.reject(secretObjects.get(key)!, refusal)
      isSecretRejected = true
    }
    if (this.#isStopped || isSecretRejected || !same(host.state().document.discovery, document.discovery))
      return 'again'
    if (!same(plan.document, document) && !(await this.#change(active, plan.document))) return 'again'
    await turn()
    const released = releasedOutcomes(input, plan.outcomes)
    void this.#publisher.publish(
      [...plan.outcomes, ...released],
      settings.gatewayControllerName ?? controllerNameOf(settings.class),
    )
    return plan.outcomes
  }

  /** Applies a plan for `active`, new pools first. False: a conflicting change came first, or the controller stopped. */
  async #change(active: Revision, planned: ConfigurationDocument): Promise<boolean> {
    const document = active.stored
    const { level } = this.#host.state()
    const staging = await inSlices(stagePools(active, planned, this.#connection, level))
    if (staging.document !== undefined && !(await this.#apply(document, staging.document))) return false
    const deadlineMs = performance.now() + discoveryWaitMs
    const isDiscovered = (): boolean => staging.keys.every((key) => this.#host.state().discovery.has(key))
    while (!this.#isStopped && !isDiscovered() && performance.now() < deadlineMs) await sleep(10)
    if (!(await this.#apply(staging.document ?? document, planned))) return false
    await this.#host.logEffects(this.#connection, active, active.next(planned))
    return true
  }

  /** `planned` is `base` with the controller's objects replaced. */
  async #apply(base: ConfigurationDocument, planned: ConfigurationDocument): Promise<boolean> {
    const { active: current, revision } = this.#host.state()
    const document = same(current.stored, base)
      ? planned
      : await inSlices(rebasePlan(this.#connection, base, planned, current))
    if (this.#isStopped || document === undefined) return false
    const principal = { controller: this.#connection }
    const checked = checkChange(this.#host, { principal, source: 'controller', document, revision })
    if ('denial' in checked) throw new MessageError(kubernetesMessages.notApplied({ cause: checked.denial.skipped }))
    if (!('next' in checked)) return false
    const result = await submitChange(this.#host, checked, {
      kind: 'config-apply',
      actor: controllerActor(this.#host),
      comment: `Kubernetes connection ${this.#connection}`,
    })
    const outcome = outcomeOf(result)
    if (outcome.code === 'ok' || outcome.code === 'revision-conflict') return outcome.code === 'ok'
    throw new MessageError(kubernetesMessages.notApplied({ cause: messageAt(outcome, 'detail') }))
  }
}

/** The advertised addresses of all members, and every address of this machine. */
function ownAddresses({ voters, learners }: ClusterState['membership']): string[] {
  const advertised = [...voters, ...learners].flatMap(({ address, apiAddress }) => [address, apiAddress])
  const local = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address))
  return [...advertised.map((text) => text.replace(/:\d+$/, '').replaceAll(/[[\]]/g, '')), ...local]
}
