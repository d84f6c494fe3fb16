/** Decides whether a restore leaves the cluster passive (`node/state/passive.ts`), and activates a passive cluster. */
import type { FastifyInstance } from 'fastify'
import { restoreMessages } from '../../../../messages/en/restore.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { naming } from '../../../operations/backup/omissions.ts'
import { problem, type ProblemCode } from '../../contract/problems.ts'
import { ActivationQuery, ActivationView, type RestoreView } from '../../contract/schemas/backup.ts'
import { submitAsCaller } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

export function activationRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  routesOf(app, 'backup').post(
    '/activate',
    {
      access: 'administrator',
      needsQuorum: true,
      byToken: 'unconfined',
      summary: 'Activate a passive cluster',
      description:
        'The cluster starts to run its restored configuration, as a new revision. The request is refused while another machine responds on a VIP.',
      querystring: ActivationQuery,
      response: { 200: ActivationView },
    },
    async (request, reply) => {
      const { isPassive, active, revision } = context.state()
      if (!isPassive) return { revision, applied: false }
      const inUse = request.query.force === true ? [] : await context.vipsInUse(active.expanded)
      const [refusal] = naming(restoreMessages.stillInUse, inUse)
      if (refusal !== undefined) return problem(reply, 'vip-in-use', refusal)
      const outcome = await submitAsCaller(reply, context, { kind: 'activate' })
      return outcome === undefined ? reply : { revision: outcome.revision, applied: true }
    },
  )
}

interface Restoration {
  /** Of the cluster that made the backup. */
  readonly clusterId: string
  readonly document: ConfigurationDocument
  readonly wantsPassive: boolean
}

interface ModePlan extends Pick<RestoreView, 'mode'> {
  readonly refusal?: readonly [ProblemCode, Message]
}

/** The cluster's mode after a restore. */
export async function planMode(
  { clusterId, document, wantsPassive }: Restoration,
  context: NodeContext,
): Promise<ModePlan> {
  const state = context.state()
  const mode = (passive: boolean, text: Message): ModePlan => ({
    mode: { passive, changes: passive !== state.isPassive, ...coded('text', text) },
  })
  if (state.isPassive) return mode(true, restoreMessages.staysPassive())
  const isOriginal = clusterId === state.clusterId
  if (wantsPassive && isOriginal) return { refusal: ['passive-refused', restoreMessages.notTheOriginal()] }
  // One address conflict must not stop a cluster that is in service.
  if (!wantsPassive && (isOriginal || (await holdsAny(document, context)))) return {}
  const [cause] = wantsPassive
    ? [restoreMessages.passiveRequested()]
    : naming(restoreMessages.inUse, await context.vipsInUse(state.active.next(document).expanded))
  if (cause === undefined) return mode(false, restoreMessages.becomesActive())
  // A node of this cluster may have taken over during the probe, and responded.
  if (!wantsPassive && (await holdsAny(document, context))) return {}
  return mode(true, restoreMessages.becomesPassive({ cause }))
}

async function holdsAny({ vips }: ConfigurationDocument, context: NodeContext): Promise<boolean> {
  const addresses = new Set(vips.map(({ address }) => address))
  const overview = await context.overviewInSlices(false)
  return overview.vips.some(({ address, holder }) => holder !== '' && addresses.has(address))
}
