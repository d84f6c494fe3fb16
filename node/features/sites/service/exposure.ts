/** Keeps the ways around guards up to date in the background, and reports those that nobody has accepted. */
import { exposureMessages } from '../../../../messages/en/exposure.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { causesOf, describeWays } from '../../../changes/exposure/causes.ts'
import { surveyOf, type Survey } from '../../../changes/exposure/findings.ts'
import { finding, type Finding } from '../../../observe/findings/finding.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { withListCopies } from '../../../state/list-copies.ts'
import type { Revision } from '../../../config/revision/revision.ts'

const maxListeners = 100
/** They form one incident, so that they cannot crowd out faults. */
const related = { explains: ['exposure'], dueTo: ['exposure'] }

export class ExposureService implements Service {
  readonly #context: ClusterServiceContext
  #latest: Survey | undefined
  #running: Promise<Survey> | undefined
  /** The document of the latest search, so that one that fails is not repeated every second. */
  #attempted: Revision | undefined
  #reported: { readonly inputs: readonly unknown[]; readonly findings: readonly Finding[] } | undefined

  constructor(context: ClusterServiceContext) {
    this.#context = context
  }

  everySecond(): void {
    const state = this.#context.cluster.state()
    if (this.#running !== undefined || this.#attempted === withListCopies(state.active, state)) return
    this.survey(state.active).catch((error: unknown) =>
      this.#context.log('warn', `the search for ways around guards failed: ${String(error)}`),
    )
  }

  async survey(revision: Revision): Promise<Survey> {
    const enforced = withListCopies(revision, this.#context.cluster.state())
    while (this.#running !== undefined) await this.#running.catch(() => undefined)
    if (this.#latest?.revision === enforced) return this.#latest
    this.#attempted = enforced
    try {
      return (this.#latest = await (this.#running = inSlices(surveyOf(enforced, this.#latest))))
    } finally {
      this.#running = undefined
    }
  }

  advisories(): readonly Finding[] {
    const accepted = this.#context.cluster.state().records('exposure')
    const inputs = [this.#latest?.ways, accepted, accepted.changes]
    if (this.#reported?.inputs.every((one, at) => one === inputs[at])) return this.#reported.findings
    const isAccepted = (id: string): boolean => accepted.entries.has(id)
    const causes = this.#latest === undefined ? [] : causesOf(this.#latest, isAccepted)
    const open = causes.map(({ ways }) => ways).filter((ways) => !isAccepted(ways[0]!.id))
    const findings = [...Map.groupBy(open, (ways) => ways[0]!.listener)]
      .slice(0, maxListeners)
      .map(([listener, lists]) => {
        const way = describeWays(lists[0]!)
        const detail = lists.length === 1 ? way : exposureMessages.oneOf({ way, total: lists.length })
        const sites = [...new Set(lists.flat().flatMap(({ guardedHosts }) => guardedHosts))].filter(Boolean)
        return finding('info', 'guard-bypassable', listener, { ...related, detail, sites })
      })
    this.#reported = { inputs, findings }
    return findings
  }
}
