/** What replacing certificates, CAs and files would do to clients. */
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { inSlices } from '../../base/slices/slices.ts'
import { pointerIn } from '../../config/change/objects.ts'
import { certificateNamesOf } from '../../config/schema/certificate-names.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { fileAssessments } from '../../features/assessments.ts'
import { fileReferencesOf } from '../../services/files/references.ts'
import { isSameCertificate } from '../../state/certificates.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { StoredCertificate } from '../../state/types.ts'
import type { PackedFile } from '../../state/uploads/uploads.ts'
import { canServe, type LivePool } from '../effects/pool-availability.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { refusedCas } from './authorities.ts'
import { unfitKeyPair } from './key-pairs.ts'
import { harmedHosts, hostHazard, type HarmedHost } from './listener-certificates.ts'
import { liftedRevocations } from './revocations.ts'
import { inStored } from '../../config/expansion/origins.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** A field that names an entry of the certificate store. */
interface Use {
  readonly name: string
  readonly field: string
}

interface Replacement {
  readonly known: StoredCertificate
  readonly next: StoredCertificate
  readonly uses: readonly Use[]
}

interface Harm {
  readonly hazards: Hazard[]
  readonly hosts: readonly HarmedHost[]
}

/** Later, the clients have moved on to the new version. */
const undoWithinMs = 3_600_000

type Find = ClusterState['certificate']

interface Context {
  state(): Pick<ClusterState, 'active' | 'certificate'>
  overviewInSlices(history: boolean): Promise<{ readonly pools: readonly LivePool[] }>
}

/** For a restore, which replaces no files. An entry that only `draft` uses has no clients yet. */
export async function storeHazards(draft: Revision, restored: Find, context: Context): Promise<Hazard[]> {
  const used = new Set(certificateNamesOf(context.state().active.effective).map(({ name }) => name))
  return (await newHarm(draft, (name) => (used.has(name) ? restored(name) : undefined), context, [], false)).hazards
}

/**
 * @param replacementOf undefined: the entry stays
 * @param otherUses outside the document
 * @param isRollback somebody asks for the previous version. An upload of it may come from the job that made the mistake.
 */
export async function certificateHazards(
  revision: Revision,
  replacementOf: Find,
  context: Context,
  otherUses: readonly Use[] = [],
  isRollback = false,
): Promise<Harm> {
  const { hazards, hosts } = await newHarm(revision, replacementOf, context, otherUses, isRollback)
  return { hazards: inStored(revision.expansion, hazards), hosts: inStored(revision.expansion, hosts) }
}

async function newHarm(
  revision: Revision,
  replacementOf: Find,
  context: Context,
  otherUses: readonly Use[],
  isRollback: boolean,
): Promise<Harm> {
  const state = context.state()
  const allUses: Use[] = [...certificateNamesOf(revision.effective), ...otherUses]
  const changes = new Map(
    [...Map.groupBy(allUses, ({ name }) => name)].flatMap(([name, uses]) => {
      const [known, next] = [state.certificate(name), replacementOf(name)]
      return known && next && !isSameCertificate(known, next) ? [[name, { known, next, uses }] as const] : []
    }),
  )
  const harm = await harmOf(changes, revision, context)
  // A version that has brought back its predecessor was the repair, so its rollback would repeat the mistake.
  const mayBeMistake = ({ known }: Replacement): boolean =>
    !known.isReturn && Date.now() - known.atEpochMs < undoWithinMs
  const isUndo = isRollback && [...changes.values()].every(mayBeMistake)
  if (harm.hazards.length === 0 || !isUndo) return harm
  // The undo of a replacement that refused clients is a repair. The names and CAs of the mistake have no known clients.
  const reversed = [...changes].map(([name, one]) => [name, { ...one, known: one.next, next: one.known }] as const)
  if ((await harmOf(new Map(reversed), revision, context)).hazards.every(isGuard)) return harm
  const hosts = harm.hosts.filter(({ field }) => field.includes('/routes/'))
  return { hazards: [...hosts.map(hostHazard), ...harm.hazards.filter(isGuard)], hosts }
}

const isGuard = ({ kind }: Hazard): boolean => kind === 'guard-removed'

async function harmOf(changes: ReadonlyMap<string, Replacement>, revision: Revision, context: Context): Promise<Harm> {
  const state = context.state()
  const { expanded: document, effective } = revision
  const stores = {
    before: (name: string) => changes.get(name)?.known ?? state.certificate(name),
    after: (name: string) => changes.get(name)?.next ?? state.certificate(name),
  }
  const harmed = await inSlices(harmedHosts(effective.listeners, stores))
  const hosts = harmed.map((one) => ({ ...one, field: pointerIn(document, effective, one.field) }))
  const hazards = hosts.map(hostHazard)
  for (const [name, { known, next, uses }] of changes) {
    const served = await servingUses(uses, effective, context)
    const [first] = served
    if (first === undefined) continue
    const field = pointerIn(document, effective, first.field)
    if (known.kind === 'key-pair' && next.kind === 'key-pair') {
      const fields = served.map((use) => use.field)
      hazards.push(
        ...unfitKeyPair(known, next, fields, effective).map((one) => ({
          ...one,
          field: pointerIn(document, effective, one.field!),
        })),
      )
    } else if (known.kind === 'authority' && next.kind === 'authority') {
      const isRefreshed = document.listSources?.some(({ authority }) => authority === name) === true
      hazards.push(...refusedCas(known, next, field, isRefreshed))
      hazards.push(...(await inSlices(liftedRevocations(known, next, field))))
    }
  }
  return { hazards: hazards.slice(0, maxHazards), hosts }
}

/** Leaves out the uses through which nobody is served now. For a pool that is down, an upload may be the repair. */
async function servingUses(uses: readonly Use[], document: EffectiveDocument, context: Context): Promise<Use[]> {
  const live = uses.some(({ field }) => field.startsWith('/pools/'))
    ? (await context.overviewInSlices(false)).pools
    : []
  const views = new Map(live.map((pool) => [pool.name, pool]))
  return uses.filter(({ field }) => {
    const [, section, at, ...rest] = field.split('/')
    const pool = section === 'pools' && rest[0] === 'tls' ? document.pools[Number(at)] : undefined
    if (pool !== undefined) return canServe(pool, pool, views.get(pool.name))
    if (section === 'listeners' && rest[1] === 'clientAuth')
      return document.listeners[Number(at)]?.tls?.clientAuth.mode !== 'none'
    // A list source names the authority that it refreshes.
    return section !== 'listSources' || rest.join() !== 'authority'
  })
}

/** The harm if `next` replaces `known`. */
export async function fileHazards(
  revision: Revision,
  known: PackedFile | undefined,
  next: PackedFile,
): Promise<Hazard[]> {
  if (known?.kind !== next.kind || known.sha256 === next.sha256) return []
  if (!fileReferencesOf(revision.effective).some(({ name }) => name === next.name)) return []
  const read = ({ chunks }: PackedFile): Promise<Buffer> => promisify(gunzip)(Buffer.concat(chunks))
  const assess = fileAssessments[next.kind]
  return inStored(revision.expansion, await assess(revision, next.name, await read(known), await read(next)))
}
