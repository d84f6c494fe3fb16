/** The entries of the whole cluster: this node's, merged with those in the other nodes' reports. Pure. */
import { coded, messageAt, textOf } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { maxListed } from '../finding-schemas.ts'
import type { NodeReport, ReportedDependency } from '../report.ts'
import type { Contact, Dependency } from './dependency.ts'
import { deadlineKinds, type DependencyKind, serviceKinds } from './kinds.ts'

export interface Entry extends Omit<Dependency, 'contact'> {
  readonly lastSuccessEpochMs?: number | undefined
  readonly lastFailure?: { readonly atEpochMs: number; readonly cause: Reason; readonly node: string } | undefined
  /** The nodes on which it fails now. */
  readonly failingNodes?: readonly string[]
}

/** Limits of one node's report. Failing entries come first. */
export const maxReported = 100
const maxReportedScopes = 10
const maxCauseLength = 300
/** Another node's success ends a failure of this age. A node that keeps failing by itself stays listed. */
export const failureHoldMs = 15_000

const knownKinds: ReadonlySet<string> = new Set([...deadlineKinds, ...serviceKinds])

export const nameOf = ({ kind, name }: Pick<ReportedDependency, 'kind' | 'name'>): string => `${kind}/${name}`

function urgencyOf({ contact, deadline, ownFinding }: Dependency): number {
  if (contact?.isFailing === true) return ownFinding === undefined ? 4 : 1
  if (deadline !== undefined && deadline.silence === undefined) return 3
  return (contact?.lastSuccessEpochMs ?? contact?.lastFailure) === undefined ? 0 : 2
}

/** `failingElsewhere` has the names that other nodes report as failing: they wait for this node's success. */
export function toReport(own: readonly Dependency[], failingElsewhere: ReadonlySet<string>): ReportedDependency[] {
  const rank = (one: Dependency): number => urgencyOf(one) + (failingElsewhere.has(nameOf(one)) ? 1.5 : 0)
  const ranked = own.filter((one) => urgencyOf(one) > 0).map((one) => ({ one, rank: rank(one) }))
  ranked.sort((a, b) => b.rank - a.rank)
  return ranked.slice(0, maxReported).map(({ one }, at) => reported(one, at < maxReportedScopes))
}

function reported(
  { kind, name, affects, deadline, contact, ownFinding }: Dependency,
  hasScope: boolean,
): ReportedDependency {
  const { lastSuccessEpochMs, lastFailure, isFailing = false } = contact ?? {}
  const scope = hasScope && isFailing ? affects?.() : undefined
  const first = (names: readonly string[] = []): string[] => names.slice(0, maxListed + 1)
  const short = (cause: Reason): Reason =>
    textOf(cause).length > maxCauseLength ? `${textOf(cause).slice(0, maxCauseLength)}…` : cause
  return {
    kind,
    name,
    isFailing,
    ...(scope && {
      affects: { sites: first(scope.sites), listeners: first(scope.listeners), pools: first(scope.pools) },
    }),
    ...(deadline && {
      deadline: {
        endEpochMs: deadline.endEpochMs,
        ...(deadline.startEpochMs !== undefined && { startEpochMs: deadline.startEpochMs }),
        ...(deadline.renewalDueEpochMs !== undefined && { renewalDueEpochMs: deadline.renewalDueEpochMs }),
        ...(deadline.silence && { silence: deadline.silence }),
      },
    }),
    ...(lastSuccessEpochMs !== undefined && { lastSuccessEpochMs }),
    ...(lastFailure && {
      lastFailure: { atEpochMs: lastFailure.atEpochMs, ...coded('cause', short(lastFailure.cause)) },
    }),
    ...(ownFinding && { ownFinding }),
  }
}

function received({
  kind,
  name,
  affects,
  deadline,
  ownFinding,
  lastFailure,
  ...contact
}: ReportedDependency): Dependency {
  const failure = lastFailure && { atEpochMs: lastFailure.atEpochMs, cause: messageAt(lastFailure, 'cause') }
  return {
    kind: kind as DependencyKind,
    name,
    deadline,
    ownFinding,
    ...(affects && { affects: () => affects }),
    contact: { ...contact, lastFailure: failure },
  }
}

/** Failing entries keep the cluster's last success, so that a repair outlasts the node that has seen it. */
export function withKnownSuccesses(own: readonly Dependency[], before: readonly Entry[]): readonly Dependency[] {
  if (!own.some(({ contact }) => contact?.isFailing)) return own
  const successes = new Map(before.filter((one) => one.lastFailure).map((one) => [nameOf(one), one.lastSuccessEpochMs]))
  return own.map((one) => {
    if (one.contact?.isFailing !== true) return one
    const { lastFailure, lastSuccessEpochMs = 0 } = one.contact
    const known = successes.get(nameOf(one)) ?? 0
    return known > lastSuccessEpochMs
      ? { ...one, contact: { isFailing: true, lastFailure, lastSuccessEpochMs: known } }
      : one
  })
}

interface Seen {
  readonly node: string
  readonly dependency: Dependency
}

export function mergeEntries(
  self: string,
  own: readonly Dependency[],
  reports: readonly Pick<NodeReport, 'id' | 'dependencies'>[],
  nowEpochMs: number,
): Entry[] {
  const seen: Seen[] = own.map((dependency) => ({ node: self, dependency }))
  for (const { id, dependencies = [] } of reports.filter((report) => report.id !== self))
    for (const one of dependencies) if (knownKinds.has(one.kind)) seen.push({ node: id, dependency: received(one) })
  return [...Map.groupBy(seen, ({ dependency }) => nameOf(dependency)).values()].map((all) => merged(all, nowEpochMs))
}

function merged(all: readonly Seen[], nowEpochMs: number): Entry {
  const first = all[0]!.dependency
  if (all.length === 1 && first.contact === undefined) return first
  const dependencies = all.map(({ dependency }) => dependency)
  const contacts = all.flatMap(({ node, dependency: { contact } }) => (contact ? [{ node, contact }] : []))
  const successes = contacts.flatMap(({ contact }) => contact.lastSuccessEpochMs ?? [])
  const failedAt = ({ lastFailure }: Contact): number => lastFailure?.atEpochMs ?? 0
  const lastSuccessEpochMs = successes.length === 0 ? undefined : Math.max(...successes)
  const isRepaired = (contact: Contact): boolean =>
    nowEpochMs - failedAt(contact) >= failureHoldMs && (lastSuccessEpochMs ?? 0) > failedAt(contact)
  const failing = contacts.filter(({ contact }) => contact.isFailing && !isRepaired(contact))
  const [last] = (failing.length > 0 ? failing : contacts).toSorted((a, b) => failedAt(b.contact) - failedAt(a.contact))
  const affects = dependencies.find((one) => one.affects)?.affects
  return {
    kind: first.kind,
    name: first.name,
    ...(affects && { affects }),
    ...(first.url !== undefined && { url: first.url }),
    ownFinding: dependencies.find((one) => one.ownFinding)?.ownFinding,
    // Each node may have a copy of its own, and the first to end counts.
    deadline: dependencies.flatMap(({ deadline }) => deadline ?? []).sort((a, b) => a.endEpochMs - b.endEpochMs)[0],
    lastSuccessEpochMs,
    lastFailure: last?.contact.lastFailure && { ...last.contact.lastFailure, node: last.node },
    failingNodes: [...new Set(failing.map(({ node }) => node))].sort(),
  }
}
