/** What the operator must do outside the imported file before clients move, each with its commands. Pure. */
import { cutOverMessages } from '../../messages/en/cut-over.ts'
import { coded, type Message } from '../../messages/message.ts'
import { objectsOf } from '../config/change/plan.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { isLoopback, isWildcard } from '../config/values/address.ts'
import { addressOf, hostAndPort, type CertificateNeed, type Draft, type Reliance } from './draft/draft.ts'
import { Revision } from '../config/revision/revision.ts'

export interface CutOverStep {
  readonly text: string
  readonly textCoded?: Message
  /** The addresses, objects or lines that the step is about. */
  readonly subjects: readonly string[]
  /** For a shell. Words in capitals are placeholders. */
  readonly commands: readonly string[]
}

/** The cluster that gets the document. */
export interface TargetCluster {
  readonly nodes: readonly { readonly role: string; readonly address: string; readonly apiAddress: string }[]
  readonly document: ConfigurationDocument
}

/** What the list needs from an import. It is small, so that it can leave the thread that converts. */
export interface CutOverFacts {
  readonly vips: readonly string[]
  /** The addresses of the listeners that have no VIP. */
  readonly addresses: readonly string[]
  /** As `objectsOf` names them. */
  readonly objects: readonly string[]
  /** The steps that do not depend on the cluster. */
  readonly steps: readonly CutOverStep[]
}

const diffCommand = 'haechi config diff -f FILE --part'

const quoted = (text: string): string => (/^[\w./@:+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`)

/** The shell command that uploads the certificate. */
export function putCommand({ name, file, keyFile, authority }: CertificateNeed): string {
  return `haechi certificate put ${name} ${quoted(file)}${keyFile === undefined ? '' : ` --key ${quoted(keyFile)}`}${authority ? ' --authority' : ''}`
}

function step(message: Message, subjects: readonly string[], ...commands: readonly string[]): CutOverStep {
  return { ...coded('text', message), subjects, commands }
}

/** No step, if it has no subjects. */
function stepFor(message: Message, subjects: readonly string[], commands: readonly string[]): CutOverStep[] {
  return subjects.length === 0 ? [] : [{ ...step(message, [...new Set(subjects)]), commands }]
}

/**
 * @param certificates those that the old program read from disk
 * @param mainFile the name for the lines of the imported file itself
 */
export function cutOverFactsOf(
  stored: ConfigurationDocument,
  draft: Draft,
  certificates: readonly CertificateNeed[],
  mainFile: string,
): CutOverFacts {
  const document = new Revision(stored).expanded
  const members = document.pools.flatMap((pool) =>
    pool.members.map(({ name, address, port }) => ({ id: `${pool.name}/${name}`, address, port })),
  )
  const local = members.filter(({ address }) => address.startsWith('unix:') || isLoopback(address))
  const member = members[0]?.id ?? 'POOL/MEMBER'
  const keyPairs = certificates.filter(({ authority }) => !authority)
  const relying = (kind: Reliance, message: Message, ...commands: string[]): CutOverStep[] =>
    stepFor(
      message,
      (draft.reliances.get(kind) ?? []).map(({ subject, source }) =>
        source === undefined ? subject : `${source.file ?? mainFile}:${source.line}: ${subject}`,
      ),
      commands,
    )
  const steps = [
    ...stepFor(
      cutOverMessages.loopbackMembers(),
      local.map(({ id }) => id),
      local.map(
        ({ id, port }) => `haechi member add ${id}-new ADDRESS:${port || 'PORT'} && haechi member remove ${id}`,
      ),
    ),
    ...stepFor(
      cutOverMessages.certificateFiles(),
      keyPairs.map(({ file }) => file),
      keyPairs.map(putCommand),
    ),
    ...relying(
      'adminSocket',
      cutOverMessages.adminSocket(),
      `haechi member drain ${member} --wait`,
      `haechi member enable ${member}`,
    ),
    ...relying('renamedMembers', cutOverMessages.renamedMembers(), 'haechi server show ADDRESS'),
    ...relying(
      'statistics',
      cutOverMessages.statistics(),
      'haechi user add monitoring --keep-password',
      'haechi token create monitoring --user monitoring --topic metrics',
    ),
    ...relying('logFormat', cutOverMessages.logFormat(), 'haechi logs --access'),
    ...relying('localLog', cutOverMessages.localLog(), 'haechi logs --access --follow'),
    ...relying('remoteLog', cutOverMessages.remoteLog(), 'haechi syslog status'),
  ]
  return {
    vips: document.vips.map(({ address }) => address),
    addresses: [...new Set(document.listeners.flatMap(({ address, vip }) => (vip || !address ? [] : address)))],
    objects: [...objectsOf(document).keys()],
    steps,
  }
}

/** @param cluster undefined: none was named, so every step that may be needed is listed */
export function cutOverList(facts: CutOverFacts, cluster?: TargetCluster): CutOverStep[] {
  const present = cluster === undefined ? new Map() : objectsOf(new Revision(cluster.document).expanded)
  const replaced = facts.objects.filter((path) => present.has(path))
  return [
    ...addressSteps(facts, cluster),
    ...quorumSteps(cluster),
    ...stepFor(cutOverMessages.replacedObjects(), replaced, [diffCommand]),
    ...facts.steps,
  ]
}

function addressSteps({ vips, addresses }: CutOverFacts, cluster: TargetCluster | undefined): CutOverStep[] {
  const known = new Set([...vips, ...(cluster?.document.vips.map(({ address }) => address) ?? [])])
  const ofNodes = new Set(
    cluster?.nodes.flatMap((node) => [node.address, node.apiAddress].map((one) => addressOf(hostAndPort(one).host))),
  )
  const fixed = addresses.filter((address) => !known.has(address) && !isWildcard(address) && !isLoopback(address))
  const own = fixed.filter((address) => ofNodes.has(address))
  const floating = fixed.filter((address) => !ofNodes.has(address))
  const needsVip = known.size === 0 && fixed.length === 0 && addresses.some(isWildcard)
  const newVip = 'haechi vip add ADDRESS'
  const taken = (cluster?.document.vips ?? []).filter(({ address }) => addresses.includes(address))
  return [
    ...stepFor(
      cutOverMessages.existingVips(),
      taken.map(({ name, address }) => `address: ${address} → vip: ${name}`),
      [diffCommand],
    ),
    ...stepFor(
      cutOverMessages.addresses(),
      floating,
      floating.map((address) => `haechi vip add ${address}`),
    ),
    ...stepFor(cutOverMessages.nodeAddresses(), own, [newVip]),
    ...(needsVip ? [step(cutOverMessages.noVip(), [], newVip)] : []),
  ]
}

function quorumSteps(cluster: TargetCluster | undefined): CutOverStep[] {
  const witness = step(cutOverMessages.witness(), [], 'haechi node token --role witness')
  if (cluster === undefined) return [witness]
  const nodes = cluster.nodes.filter(({ role }) => role !== 'witness').length
  const witnesses = cluster.nodes.length - nodes
  return [
    ...(nodes < 2 ? [step(cutOverMessages.secondNode(), [], 'haechi node token')] : []),
    ...(Math.max(nodes, 2) + witnesses < 3 ? [witness] : []),
  ]
}
