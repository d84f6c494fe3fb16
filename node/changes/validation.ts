/** Checks a valid document against this cluster: its certificates, files, versions and sockets. */
import { apiMessages } from '../../messages/en/api.ts'
import { pairProblems } from '../config/rules/pair.ts'
import type { ConfigurationDocument, ExpandedDocument, Pool, Problem } from '../config/schema/document.ts'
import { submissionErrors } from '../config/submission/submission.ts'
import { unknownFiles } from '../services/files/references.ts'
import { isUnixAddress } from '../config/values/unix-address.ts'
import { addressMessages } from '../../messages/en/address.ts'
import { isManagementSocket } from '../traffic/health/probe/unix-socket.ts'
import { isUserWithRole, type Principal } from './authorization/principal.ts'
import { entriesWhere, perPart } from '../config/values/per-part.ts'
import { refusedAddresses } from '../operations/alarms/refused-addresses.ts'
import { takenFromCluster } from './cluster-endpoints.ts'
import { redirectLoops } from './redirect-loops/loops.ts'
import { missingLists } from './missing-lists.ts'
import type { ClusterContext } from './context.ts'
import { fieldProblem } from '../config/problem-text.ts'
import { fieldLevels, newerFields, type FieldLevel } from '../config/levels.ts'
import { certificateNamesOf, issuedKeyPairsOf } from '../config/schema/certificate-names.ts'
import type { ClusterState } from '../state/machine/state.ts'
import { problemsOfExpanded } from '../config/expansion/origins.ts'
import type { Revision } from '../config/revision/revision.ts'

/** Bounds the time that `managementSockets` takes on the main thread. */
const maxCheckedSockets = 500

/** What a document can refer to. */
export interface Stores extends Pick<ClusterState, 'certificate'> {
  readonly files: { readonly list: Parameters<typeof unknownFiles>[1] }
}

export const emptyDocument: ConfigurationDocument = { haechi: 1, vips: [], pools: [], listeners: [] }

/** What this cluster lacks for a valid document: certificates, files, a command level or a suitable membership. */
export function unfitHere(draft: Revision, context: ClusterContext, stores: Stores = context.state()): Problem[] {
  const document = draft.stored
  return [
    ...problemsOfExpanded(draft.expansion, (expanded) => unknownCertificates(expanded, stores)),
    ...unknownFiles(draft, stores.files.list),
    ...unreadableUrls(document),
    // A restore brings its own copies.
    ...(stores === context.state() ? missingLists(draft, context.state()) : []),
    ...newerThanCluster(document, context),
    ...pairProblems(document, membershipOf(context)),
  ]
}

/** Why a newly written document, not yet sealed, is refused. */
export function submissionProblems(draft: Revision, context: ClusterContext, principal?: Principal): Problem[] {
  // Other roles cannot add sockets, and must not learn which files exist.
  const sockets =
    principal !== undefined && isUserWithRole(principal, 'administrator')
      ? problemsOfExpanded(draft.expansion, managementSockets)
      : []
  return [
    ...unfitHere(draft, context),
    ...submissionErrors(draft, context.state().active),
    ...redirectLoops(draft, context.state().active),
    ...takenFromCluster(draft, context),
    ...refusedAddresses(draft.stored, context.state()),
    ...sockets,
  ]
}

const membershipOf = (context: ClusterContext): ClusterState['membership'] =>
  context.heart?.()?.consensus.membership ?? context.state().membership

/** A document's references to certificates that are missing or of the wrong kind. */
function unknownCertificates(document: ExpandedDocument, state: Pick<ClusterState, 'certificate'>): Problem[] {
  const managed = issuedKeyPairsOf(document)
  const clashes = managed.flatMap(({ text: name, field }) =>
    state.certificate(name)?.kind === 'authority' ? [fieldProblem(field, apiMessages.nameOfAuthority({ name }))] : [],
  )
  const managedNames = new Set(managed.map(({ text }) => text))
  const unknown = certificateNamesOf(document).flatMap(({ field, name, kind }): Problem[] => {
    const stored = state.certificate(name)
    // Listeners and the console start before their managed certificate is issued.
    const mayWait = kind === 'key-pair' && managedNames.has(name) && /^\/(listeners|console)\//.test(field)
    if (stored === undefined && mayWait) return []
    if (stored === undefined) return [fieldProblem(field, apiMessages.unknownCertificate({ name }))]
    if (stored.kind === kind) return []
    return [
      fieldProblem(
        field,
        kind === 'key-pair' ? apiMessages.expectedKeyPair({ name }) : apiMessages.expectedAuthority({ name }),
      ),
    ]
  })
  return [...clashes, ...unknown]
}

/** Fields of a valid document that the cluster cannot accept until an upgrade is finished, each with its remedy. */
export function newerThanCluster(
  document: ConfigurationDocument,
  context: ClusterContext,
  levels: readonly FieldLevel[] = fieldLevels,
): Problem[] {
  const newer = newerFields(document, context.state().level, levels)
  if (newer.length === 0) return []
  const consensus = context.heart?.()?.consensus
  const { voters, learners } = membershipOf(context)
  const ids = [...voters, ...learners].map(({ id }) => id).toSorted()
  const nodes = ids.map((id) => {
    const status = id === context.selfId ? consensus : consensus?.peers.find(({ peer }) => peer.id === id)
    return { id, version: status?.versions?.product ?? '', commandLevel: status?.versions?.commandLevel ?? 0 }
  })
  return newer.map(({ field, level }) => {
    const older = nodes.filter((node) => node.commandLevel < level)
    const names = older.map(({ id, version }) => (version === '' ? id : apiMessages.nodeVersion({ id, version })))
    return fieldProblem(field, names.length === 0 ? apiMessages.needsFinish() : apiMessages.needsUpgrade({ names }))
  })
}

function unreadableUrls({ alarms }: ConfigurationDocument): Problem[] {
  return (alarms?.webhooks ?? []).flatMap(({ url }, i) =>
    URL.canParse(url) ? [] : [fieldProblem(`/alarms/webhooks/${i}/url`, apiMessages.invalidUrl({ url }))],
  )
}

const poolsWithSockets = entriesWhere(
  perPart(({ members }: Pool) => members.some(({ address }) => isUnixAddress(address))),
)

/** This check gives a clear error. Each connection is checked too, because files change and differ between nodes. */
function managementSockets({ pools }: ExpandedDocument): Problem[] {
  const problems: Problem[] = []
  let left = maxCheckedSockets
  for (const [index, { members }] of poolsWithSockets(pools))
    for (const [position, { address }] of members.entries())
      if (isUnixAddress(address) && left-- > 0 && isManagementSocket(address))
        problems.push(fieldProblem(`/pools/${index}/members/${position}/address`, addressMessages.managementSocket()))
  return problems
}
