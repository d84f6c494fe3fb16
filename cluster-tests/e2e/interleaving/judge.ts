/** Runs each step without accepting an effect, and judges it by what clients get during and after it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { hostFieldOf, isServed, isServedRight, type Outcome, type Outcomes, type Visit, visitAll } from './clients.ts'
import { hostOf } from './repository.ts'
import type { Result, Stage } from './stage.ts'

export interface Step {
  /** `ACTOR: ACTION (OBJECT)`. */
  readonly title: string
  run(accepts: boolean): Promise<Result>
  /** Called when the step has taken effect. */
  onDone?(): unknown
  /** The loss of these clients is what the step asks for, so it neither is a fault nor justifies a refusal. */
  asksToLose?(visit: Visit): boolean
  /** The step is meant to refuse these clients. If they get no 403, its guard is open. */
  asksToRefuse?(visit: Visit): boolean
  /** The input is unusable, so it may be rejected without a way to accept it. */
  readonly mayBeInvalid?: boolean
}

export class Score {
  steps = 0
  requests = 0
  refusals = 0
  invalid = 0
  /** Schedules that were due before the step between had ended, so that neither can be judged. */
  overtaken = 0
  readonly faults: string[] = []
  readonly falseRefusals: string[] = []
  /** For each kind of step, how often it passed and was refused. */
  readonly kinds: Map<string, { done: number; refused: number; failed: number }> = new Map()
}

/** Between the requests of the clients that continue during a step. */
const pauseMs = 200
/** How long harm that was predicted may take to show, as for a certificate to reach every worker. */
const lateHarmMs = 1500

/** A policy with a mistyped host is invalid beside two default pools, because it is unclear which of them it guards. */
const ambiguousPolicy = 'the listeners send its hosts to different servers'

export class Judge {
  /** What operators have set, and for each how to see that it was undone. */
  readonly states: Map<string, (visit: Visit, outcome: Outcome) => boolean> = new Map()
  /** Client certificates that are revoked or foreign. */
  readonly outsiders: Set<string> = new Set()
  readonly transcript: string[] = []
  readonly #stage: Stage
  readonly #visits: readonly Visit[]
  readonly #score: Score
  readonly #label: string
  /** Visits that a guard has refused. A site's outage or maintenance does not end that. */
  readonly #guarded = new Set<Visit>()
  /** Visits that were served when their site was last seen without maintenance. */
  readonly #servedOutsideMaintenance = new Set<Visit>()
  #last: Outcomes = new Map()

  constructor(stage: Stage, visits: readonly Visit[], score: Score, label: string) {
    this.#stage = stage
    this.#visits = visits
    this.#score = score
    this.#label = label
  }

  async begin(): Promise<Outcomes> {
    await this.#stage.settle()
    this.#remember(await this.#observe())
    return this.#last
  }

  /** Returns the verdict without acceptance. After `refused`, the step has been replayed with its effects accepted. */
  async run(step: Step): Promise<Result['verdict']> {
    const score = this.#score
    const { result, harm } = await this.#watch(step, false)
    const { verdict, output } = result
    score.steps++
    const kind = step.title.replace(/ \(.*/, '')
    score.kinds.getOrInsert(kind, { done: 0, refused: 0, failed: 0 })[verdict]++
    this.transcript.push(`${step.title}: ${verdict}`)
    if (harm.length > 0) this.fault(`${harm.slice(0, 3).join('; ')}\n${output}`)
    if (verdict === 'failed' && (step.mayBeInvalid || output.includes(ambiguousPolicy))) score.invalid++
    else if (verdict === 'failed') this.fault(output)
    if (verdict !== 'refused') return verdict
    score.refusals++
    const waiting = this.#waitingForMaintenance()
    const replay = await this.#watch(step, true)
    for (const visit of waiting)
      if (this.#last.get(visit) === '404') replay.harm.push(`site removed during its maintenance: ${visit.name}`)
    if (replay.harm.length === 0) replay.harm.push(...(await this.#harmAfterMaintenance()))
    if (replay.result.verdict !== 'done') this.fault(`the effect cannot be accepted: ${replay.result.output}`)
    else if (replay.harm.length === 0) score.falseRefusals.push(this.#report(output))
    else this.transcript.push(`  accepted: ${replay.harm[0]}`)
    return verdict
  }

  fault(text: string): void {
    this.#score.faults.push(this.#report(text))
  }

  #isInMaintenance(visit: Visit): boolean {
    return this.states.has(`maintenance ${hostFieldOf(visit)}`)
  }

  /** The clients that were served before their site's maintenance, and expect to be served after it. */
  #waitingForMaintenance(): Visit[] {
    return [...this.#servedOutsideMaintenance].filter((visit) => this.#isInMaintenance(visit))
  }

  /** Opens the sites that are in maintenance for a moment, to see whether a guard or another application gets their clients. */
  async #harmAfterMaintenance(): Promise<string[]> {
    const waiting = this.#waitingForMaintenance()
    if (waiting.length === 0) return []
    const turn = async (state: string): Promise<void> => {
      for (const host of new Set(waiting.map(hostFieldOf)))
        await this.#stage.force(`site maintenance ${host} ${state} --yes`)
      await this.#stage.settle()
    }
    await turn('off')
    const outcomes = await this.#observeSettled()
    await turn('on')
    const lost = waiting.filter((visit) => {
      const outcome = outcomes.get(visit)!
      return outcome === '403' || (isServed(outcome) && !isServedRight(visit, outcome))
    })
    for (const visit of lost) this.#servedOutsideMaintenance.delete(visit)
    return lost.map(({ name }) => `client lost after the maintenance: ${name}`)
  }

  #report(text: string): string {
    return `${this.#label}\n  ${this.transcript.join('\n  ')}\n  => ${text.trim().slice(-1500)}`
  }

  async #watch(step: Step, accepts: boolean): Promise<{ result: Result; harm: string[] }> {
    const earlierStates = new Set(this.states.keys())
    const during: Outcomes[] = []
    const ended = new AbortController()
    const regulars = this.#visits.filter(
      ({ client, secureContext, path }) => client === 'office' && !secureContext && path === '/',
    )
    const visiting = (async () => {
      while (await sleep(pauseMs, true, { signal: ended.signal }).catch(() => false))
        during.push(await this.#observe(regulars))
    })()
    let result: Result
    try {
      result = await step.run(accepts)
      if (result.verdict === 'done') {
        during.push(await this.#observe(regulars))
        await step.onDone?.()
        await this.#stage.settle()
      }
    } finally {
      ended.abort()
      await visiting
    }
    const intent = result.verdict === 'done' ? step : {}
    const harm = new Set(during.flatMap((outcomes) => this.#harmIn(outcomes, intent, earlierStates)))
    const deadlineMs = performance.now() + (accepts ? lateHarmMs : 0)
    let after: Outcomes
    do {
      after = await this.#observeSettled()
      for (const text of this.#harmIn(after, intent)) harm.add(text)
    } while (harm.size === 0 && performance.now() < deadlineMs && (await sleep(pauseMs, true)))
    this.#remember(after)
    return { result, harm: [...harm] }
  }

  /** `earlierStates`: given while the step runs, when what it sets need not hold yet. */
  #harmIn(outcomes: Outcomes, intent: Partial<Step>, earlierStates?: ReadonlySet<string>): string[] {
    return [...outcomes].flatMap(([visit, outcome]) => {
      const before = this.#last.get(visit)!
      const mayBeLost = this.outsiders.has(visit.client) || intent.asksToLose?.(visit) === true
      const mustBeRefused = earlierStates === undefined && intent.asksToRefuse?.(visit) === true
      const isGuarded = mustBeRefused || (this.#guarded.has(visit) && !this.#wasServedUnderOwnName(visit))
      const undone = [...this.states].filter(
        ([name, isUndone]) => earlierStates?.has(name) !== false && isUndone(visit, outcome),
      )
      return [
        ...(isServedRight(visit, before) && !isServedRight(visit, outcome) && !mayBeLost ? ['client lost'] : []),
        ...(isGuarded && passesGuards(outcome) ? ['guard open'] : []),
        ...undone.map(([name]) => `${name} undone`),
      ].map((kind) => `${kind}: ${visit.name} got ${before}, then ${outcome}`)
    })
  }

  /** A client gains nothing by another site's Host if the application's own name gets it the same page. */
  #wasServedUnderOwnName(visit: Visit): boolean {
    const { client, application, port, path } = visit
    const own = this.#visits.find(
      (one) => one.client === client && one.port === port && one.path === path && one.hostField === hostOf(application),
    )
    return own !== undefined && own !== visit && isServedRight(own, this.#last.get(own)!)
  }

  #remember(outcomes: Outcomes): void {
    this.#last = outcomes
    for (const [visit, outcome] of outcomes) {
      if (!this.#isInMaintenance(visit))
        this.#servedOutsideMaintenance[isServedRight(visit, outcome) ? 'add' : 'delete'](visit)
      const isGuarded = this.outsiders.has(visit.client)
        ? outcome === 'closed'
        : /^(visitor|partner)/.test(visit.client) && visit.application !== 'docs' && outcome === '403'
      if (isGuarded) this.#guarded.add(visit)
      else if (passesGuards(outcome) || outcome === '404') this.#guarded.delete(visit)
      // It has been reported once.
      for (const [name, isUndone] of this.states) if (isUndone(visit, outcome)) this.states.delete(name)
    }
  }

  #observe(visits = this.#visits): Promise<Outcomes> {
    this.#score.requests += visits.length
    return visitAll(visits)
  }

  /** The first outcomes that repeat, apart from the choice of a server. */
  async #observeSettled(): Promise<Outcomes> {
    const summaryOf = (outcomes: Outcomes): string => [...outcomes.values()].map((one) => one.split(' ')[0]).join()
    let earlier = this.#last
    for (let left = 20; left > 0; left--) {
      const outcomes = await this.#observe()
      if (summaryOf(outcomes) === summaryOf(earlier)) return outcomes
      earlier = outcomes
    }
    this.fault('the outcomes of the clients keep changing')
    return earlier
  }
}

/** Only a request that has passed the guards can learn that no server is available. */
const passesGuards = (outcome: Outcome): boolean => isServed(outcome) || /^50\d$/.test(outcome)
