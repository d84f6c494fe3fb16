/**
 * Reports the hard effects of the plan as a whole. A part of it can look harmful, such as a pool without its members, and
 * Terraform does not announce the last resource. So the newest change waits until no other resource is being planned.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Effect, ValidateResult } from '../../../api/contract/types.ts'
import { isAcceptedIn } from '../../../changes/effects/accept-query.ts'
import { hasTarget } from '../../../config/expansion/own-pools.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { failureText, type Cluster } from './cluster.ts'
import { Draft } from './draft.ts'
import { ownField, type Edit } from './edit.ts'
import { lateGuards } from './late-guards.ts'
import { hasUnknown, Refused, type Diagnostic } from './resource.ts'

const quietMs = 250
const pollMs = 10
/** Leaving out an edit can invalidate those that depend on it. */
const maxRounds = 4

export class PlanEffects {
  /** The cluster cannot take a certificate into account before it is stored. */
  changesCertificates = false
  readonly #cluster: Cluster
  readonly #edits: Edit[] = []
  readonly #reported = new Set<string>()
  #lastActivityMs = 0
  #running = 0
  #isCancelled = false

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Delays the report while `work` runs. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    this.#running++
    try {
      return await work
    } finally {
      this.#running--
      this.#lastActivityMs = performance.now()
    }
  }

  /** The apply has begun. */
  cancel(): void {
    this.#isCancelled = true
  }

  /** Diagnostics that have not been reported yet, or none if a later edit takes over. */
  async add(edit: Edit): Promise<Diagnostic[]> {
    const count = this.#edits.push(edit)
    const isNewest = (): boolean => count === this.#edits.length && !this.#isCancelled
    while (isNewest() && (this.#running > 0 || performance.now() < this.#lastActivityMs + quietMs)) await sleep(pollMs)
    const found = isNewest() ? await this.#assess() : []
    if (!isNewest()) return []
    const fresh = found.filter(([key]) => !this.#reported.has(key))
    for (const [key] of fresh) this.#reported.add(key)
    return fresh.map(([, message, isRefused]) => ({ message, isWarning: !isRefused }))
  }

  async #assess(): Promise<(readonly [key: string, message: string, isRefused?: boolean])[]> {
    let edits = this.#edits.filter(({ wanted }) => !hasUnknown(wanted))
    for (let round = 0; round < maxRounds; round++) {
      const draft = new Draft(await this.#cluster.snapshot())
      const displaced = applyAll(draft, edits)
      const response = await this.#cluster.send('POST', '/config/validate', { body: draft.document })
      if (response.status !== 200) throw new Refused(failureText(response))
      const { problems, effects = [], forbidden } = response.body as ValidateResult
      if (problems.length === 0)
        return [
          ...(forbidden === undefined ? [] : [['forbidden', forbidden, true] as const]),
          ...displaced.map((path) => [path, displacedText(path)] as const),
          ...(this.#edits.some(isUncheckedSite) ? [[uncheckedSiteText, uncheckedSiteText] as const] : []),
          ...lateGuards(edits).map((text) => [text, text] as const),
          ...effects
            .filter((effect) => effect.isHard && !this.#awaitsMembers(effect))
            .map((effect) => this.#entryOf(effect)),
        ]
      const valid = edits.filter((edit) =>
        problems.every(({ field }) => ownField(draft.document, edit, field) === undefined),
      )
      if (valid.length === edits.length) break
      edits = valid
    }
    return [['invalid', 'The cluster could not assess the effects of this plan, because its result is not valid yet.']]
  }

  #awaitsMembers({ kind, object }: Effect): boolean {
    return (
      (kind === 'pool-down' || kind === 'pool-empty') &&
      this.#edits.some(
        (edit) => edit.kind.list === 'members' && edit.wanted?.['pool'] === object && hasUnknown(edit.wanted),
      )
    )
  }

  #entryOf({ kind, object, id = `${kind} ${object}`, text }: Effect): readonly [string, string, boolean] {
    const isUncertain = kind === 'host-without-certificate' && this.changesCertificates
    // The route for a policy's host is left out of the draft while one of its values is unknown.
    const mayBeServed =
      kind === 'policy-unused' &&
      this.#edits.some((edit) => ['listeners', 'routes'].includes(edit.kind.list) && hasUnknown(edit.wanted))
    const isRefused = !isUncertain && !mayBeServed && !isAcceptedIn(this.#cluster.accepted, id)
    const message = `Hard effect of this plan${isUncertain ? ', unless one of its certificates covers the host' : ''}: ${text}`
    return [
      id,
      isRefused ? `${message} If this is intended, add "${id}" to the provider's \`accept\`.` : message,
      isRefused,
    ]
  }
}

/** The apply lets a policy come before its routes, so only the plan can find a mistyped host. */
const isUncheckedSite = ({ kind, wanted }: Edit): boolean =>
  kind.list === 'sites' && hasUnknown(wanted) && !hasTarget(wanted as SiteEntry)

const uncheckedSiteText =
  'A haechi_site has values that are known only after the apply, so this plan cannot check that routes serve its hosts.'

const displacedText = (path: string): string =>
  `This plan gives the name or the server of ${path} to another member. If Terraform manages it, the apply removes it; otherwise the apply fails.`

/** Skips the edits that depend on one that was left out. Returns the members that are displaced and not written again. */
function applyAll(draft: Draft, edits: readonly Edit[]): string[] {
  const isLast = ({ kind, wanted }: Edit): boolean => wanted === undefined && kind.parent === undefined
  const others = edits.filter((edit) => !isLast(edit))
  for (const edit of others.toSorted((a, b) => Number(a.wanted === undefined) - Number(b.wanted === undefined))) {
    try {
      draft.apply(edit)
    } catch (error) {
      if (!(error instanceof Refused)) throw error
    }
  }
  const displaced = [...draft.displaced]
  draft.deleteUnused(edits.filter(isLast))
  return displaced
}
