/** Plans what a restore adds beside the document, certificates and files, and lists what it leaves out. */
import { apiMessages } from '../../../../messages/en/api.ts'
import { restoreMessages } from '../../../../messages/en/restore.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { hasRole, principalOfAuthor } from '../../../changes/authorization/principal.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { planActiveMembers } from '../../../operations/backup/active-members.ts'
import { maxCommandBytes } from '../../../operations/backup/batches.ts'
import type { BackupContent } from '../../../operations/backup/content.ts'
import { acceptedSecrets, sealRestoredSecrets } from '../../../operations/backup/cookie-secrets.ts'
import type { BackupHeader } from '../../../operations/backup/envelope.ts'
import { naming, omissionsOf, systemOmissions } from '../../../operations/backup/omissions.ts'
import { planGrants, type RestorePlan } from '../../../operations/backup/plan.ts'
import { planRecords } from '../../../operations/backup/records.ts'
import { planSchedules } from '../../../operations/backup/schedules.ts'
import { requestAction } from '../../../operations/backup/signing-requests.ts'
import { credentialOmissions, firstUserFactorOf, firstUserOf } from '../../../operations/backup/users.ts'
import { commandLevel } from '../../../state/level.ts'
import type { CommandOf } from '../../../state/encoding/command.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import { withSealedPasswords } from '../../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../../traffic/certificates/seal.ts'
import type { RestoreView } from '../../contract/types.ts'

interface Restoration extends Pick<RestoreView, 'mode'> {
  readonly header: BackupHeader
  readonly content: BackupContent
  /** The objects that were taken out of `content`. */
  readonly removed: string[]
  readonly plan: RestorePlan
  /** The document after the restore. */
  readonly document: ConfigurationDocument
  readonly state: ClusterState
  readonly sealer: Sealer
  readonly directory: string
}

interface Additions {
  /** The fields of the command that have something to add. */
  readonly fields: Partial<Omit<CommandOf<'restore'>, 'kind' | 'document'>>
  readonly view: Partial<RestoreView>
}

interface Part extends Partial<Additions> {
  readonly added?: readonly Message[]
  readonly leftOut?: readonly Message[]
}

export async function planAdditions(restoration: Restoration): Promise<Additions> {
  const parts = [removedPart, accessPart, requestsPart, trafficPart, modePart].map((part) => part(restoration))
  parts.push(await fullRestorePart(restoration, parts), omittedPart(restoration))
  const notes = (key: 'added' | 'leftOut') =>
    parts.flatMap((part) => part[key] ?? []).map((note) => coded('text', note))
  return {
    fields: Object.assign({}, ...parts.map(({ fields }) => fields)),
    view: Object.assign({ additions: notes('added'), leftOut: notes('leftOut') }, ...parts.map(({ view }) => view)),
  }
}

const isAdded = ({ action }: { readonly action: string }): boolean => action === 'added' || action === 'replaced'

function removedPart({ removed }: Restoration): Part {
  return removed.length === 0 ? {} : { view: { removed }, leftOut: naming(restoreMessages.removed, removed) }
}

function accessPart({ header, content, plan, state, sealer }: Restoration): Part {
  const firstUserFactor = firstUserFactorOf(content, header.clusterId, state, sealer)
  const users = plan.users.filter(isAdded).map(({ user }) => user)
  const secondFactors = content.secondFactors.filter(({ user }) => users.some(({ name }) => name === user))
  const planned = planGrants(content.grants, state.grants, plan)
  const grants = planned.filter(isAdded).map(({ grant }) => grant)
  const isSame = state.provider?.settings === content.provider?.settings
  const provider = content.provider && (state.provider === undefined ? 'added' : isSame ? 'same' : 'kept')
  return {
    fields: {
      ...(users.length > 0 && { users, secondFactors }),
      ...(grants.length > 0 && { grants }),
      ...(provider === 'added' && { provider: content.provider }),
    },
    view: {
      provider,
      ...(planned.length > 0 && { grants: planned.map(({ grant, action }) => ({ name: grant.name, action })) }),
    },
    leftOut: credentialOmissions(
      content.secondFactors.filter((factor) => factor !== firstUserFactor),
      plan,
      state,
    ),
  }
}

function modePart({ mode }: Restoration): Part {
  return mode === undefined ? {} : { view: { mode }, fields: mode.changes ? { passive: true } : {} }
}

function requestsPart({ content, state }: Restoration): Part {
  const requests = content.signingRequests.map((saved) => ({ ...saved, action: requestAction(saved, state) }))
  if (requests.length === 0) return {}
  const signingRequests = requests.filter(isAdded).map(({ write }) => write)
  return {
    fields: signingRequests.length === 0 ? {} : { signingRequests },
    view: { signingRequests: requests.map(({ request: { name }, action }) => ({ name, action })) },
  }
}

/** What belongs to the document's objects: active members, cookie secrets and managers. */
function trafficPart({ content, document, state, sealer, directory }: Restoration): Part {
  const { pools } = state.active.next(document).expanded
  const choices = planActiveMembers(content.activeMembers, pools, state)
  const activeMembers = choices.filter(isAdded).map(({ write }) => write)
  const usesCookies = pools.some(({ persistence }) => persistence?.type === 'cookie')
  const cookieSecrets = usesCookies
    ? sealRestoredSecrets(content.cookieSecrets, acceptedSecrets(state, sealer, directory), sealer)
    : undefined
  const managers = content.managers.filter(({ path, manager }) => state.managers.get(path) !== manager)
  return {
    fields: {
      ...(activeMembers.length > 0 && { activeMembers }),
      ...(cookieSecrets !== undefined && { cookieSecrets }),
      ...(managers.length > 0 && { managers }),
    },
    view: choices.length === 0 ? {} : { activeMembers: choices.map(({ write: _write, ...choice }) => choice) },
    added: [
      ...(cookieSecrets === undefined ? [] : [restoreMessages.cookieSecrets()]),
      ...(managers.length === 0 ? [] : [restoreMessages.managers({ count: managers.length })]),
    ],
  }
}

/** The first user, records and schedules. */
async function fullRestorePart(restoration: Restoration, others: readonly Part[]): Promise<Part> {
  const { header, content, document, state, sealer, directory } = restoration
  // The clock of a new machine may not be set yet.
  const nowEpochMs = Math.max(Date.now(), header.atEpochMs)
  const firstUser = firstUserOf(content, state, sealer)
  const firstUserFactor = firstUserFactorOf(content, header.clusterId, state, sealer)
  const { records, ...tables } = planRecords(content.records, state, sealer, nowEpochMs)
  const user = (name: string) => state.user(name) ?? content.users.find((saved) => saved.name === name)
  const { schedules, ...changes } = await inSlices(
    planSchedules(content.schedules, {
      present: state.schedules,
      isUpgrading: state.level < commandLevel,
      revision: state.active.next(document),
      nowEpochMs,
      seal: (planned) => withSealedPasswords(planned, document, directory),
      roomBytes:
        maxCommandBytes - Buffer.byteLength(JSON.stringify([document, records, others.map(({ fields }) => fields)])),
      denialOf: ({ actor }) =>
        hasRole(principalOfAuthor(actor, { user, apiTokens: state.apiTokens }), 'operator')
          ? undefined
          : apiMessages.scheduleNotAllowed({ name: actor.name }),
    }),
  )
  const added = [
    ...(firstUser === undefined ? [] : [restoreMessages.firstUser({ name: firstUser })]),
    ...(firstUserFactor === undefined ? [] : [restoreMessages.firstUserFactor({ name: firstUserFactor.user })]),
    ...changes.added,
    ...tables.added,
  ]
  const leftOut = [...changes.leftOut, ...tables.leftOut]
  return {
    fields: added.length === 0 ? {} : { records, schedules, ...(firstUserFactor && { firstUserFactor }) },
    added,
    leftOut,
  }
}

function omittedPart({ header, content: { inventory, records }, document, state }: Restoration): Part {
  const unreadable = naming(restoreMessages.unreadable, inventory?.unreadable)
  // The cluster that made the backup still has the rest.
  if (header.clusterId === state.clusterId) return { leftOut: unreadable }
  return {
    leftOut: [...unreadable, ...systemOmissions(inventory, records), ...omissionsOf(inventory, document, state)],
  }
}
