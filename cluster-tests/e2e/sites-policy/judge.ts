/** Runs seeded sequences of changes on a node, and compares real requests with the model after each change. */
import { createHash } from 'node:crypto'
import type { Effect } from '../../../node/api/contract/types.ts'
import {
  concrete,
  describeVisit,
  isSameGuard,
  isSamePort,
  plainPaths,
  resourceOf,
  siteOf,
  spellings,
  violationsOf,
} from './model.ts'
import type { Guard, Intent, Site, Violation, Visit } from './model.ts'
import { Rejection, type Stage } from './stage.ts'
import { begin, starts, type Pick, type Start } from './starts.ts'
import { drawStep, strayHost } from './steps.ts'

const stepsPerSequence = 8

export function visitAll(stage: Stage, intent: Intent): Promise<Visit[]> {
  const paths = [...plainPaths, ...spellings]
  const names = intent.sites.flatMap(({ hosts }) => hosts.map(concrete))
  return stage.visitors.visit(intent.endpoints, [...names, 'SHOP.corp.test.:80', strayHost], paths)
}

function seededPick(seed: string): Pick {
  let draws = 0
  return (items) => items[createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % items.length]!
}

/** Whether `next` lacks a guard, or exempts a path from it. The end of maintenance needs no warning. */
function isLifted(next: Intent, site: Site, guard: Guard): boolean {
  const { guards, hasException } = next.sites.find(({ name }) => name === site.name)!
  if (guard.kind === 'password' && hasException && !site.hasException) return true
  return guard.kind !== 'maintenance' && !guards.some((one) => isSameGuard(one, guard))
}

/** Only an effect about guards announces an opening, and only another one announces an outage. */
const isAnnounced = ({ kind }: Violation, effects: readonly Effect[]): boolean =>
  effects.some((effect) => effect.kind === 'route-shadowed' || effect.kind.startsWith('guard-') === (kind === 'open'))

/** A new route lacks the body limit and the refusal of TRACE that an import took from nginx. The model has neither. */
const isAboutNginxDefault = ({ text }: Effect): boolean =>
  /the body size limit|refusal of route \S+\/trace\b/.test(text)

/** Names a way around a guard, whichever client takes it. */
const gapOf = (intent: Intent, { site, guard, visit }: Violation, path = visit.path): string =>
  [site.name, guard?.kind, guard?.path, siteOf(intent, visit.host)?.name === site.name, path].join()

/** It breaks no wish, but repeats a gap of the first file on a new port, or opens a server that its site has left. */
function deservesWarning(before: Intent, next: Intent, visit: Visit): boolean {
  if (!before.endpoints.some((one) => isSamePort(one, visit.to))) return violationsOf(next, visit).length > 0
  const left = before.sites.filter(
    ({ server }, at) => server === visit.reached?.server && server !== next.sites[at]!.server,
  )
  return left.length > 0 && violationsOf(before, visit).some(({ site }) => left.includes(site))
}

export class Judge {
  /** One for each sequence that broke a promise. The sequence ends there. */
  readonly faults: string[] = []
  readonly falseAlarms: string[] = []
  readonly rejections: string[] = []
  readonly counts = { sequences: 0, changes: 0, harmless: 0, announced: 0, nginxDefaults: 0, requests: 0 }
  readonly #stage: Stage
  readonly #seed: string
  readonly #isRelease: boolean

  constructor(stage: Stage, seed: string, isRelease: boolean) {
    this.#stage = stage
    this.#seed = seed
    this.#isRelease = isRelease
  }

  get score(): string {
    const { sequences, changes, harmless, announced, nginxDefaults, requests } = this.counts
    return (
      `HAECHI_SEED=${this.#seed}: ${this.faults.length} of ${sequences} sequences failed; ${requests} requests; ` +
      `${changes} changes, ${this.rejections.length} rejected, ${announced} harmful and announced; ` +
      `${this.falseAlarms.length} of ${harmless} harmless ones raised a hard effect; ${nginxDefaults} lost only a default of nginx`
    )
  }

  /** A sequence depends only on the seed and its number. @returns the model of the revision that stays active */
  async run(number: number, kinds: readonly Start[] = starts): Promise<Intent> {
    const [stage, isRelease, counts] = [this.#stage, this.#isRelease, this.counts]
    const pick = seededPick(`${this.#seed} ${number}`)
    const start = kinds[number % kinds.length]!
    const first = await begin(stage, start, pick)
    const history = [{ revision: stage.revision, intent: first }]
    const story = [`sequence ${number}, ${start.name}`]
    const report = (list: string[], text: string) => list.push([text, ...story].join('\n    '))
    // The first file may leave ways around its own guards, such as the IP address. No change is to blame for those.
    const initial = (await visitAll(stage, first)).flatMap((visit) => violationsOf(first, visit))
    const gaps = new Set(initial.filter(({ kind }) => kind === 'open').map((one) => gapOf(first, one)))
    // Another spelling of a path that was open already is no new way.
    const isKnownGap = (intent: Intent, one: Violation): boolean =>
      gaps.has(gapOf(intent, one)) || gaps.has(gapOf(intent, one, resourceOf(one.visit.path)))
    const violations = (intent: Intent, visits: readonly Visit[]): Violation[] =>
      visits.flatMap((visit) => violationsOf(intent, visit)).filter((one) => !isKnownGap(intent, one))
    const favorite = pick([0, 0, 1, 2])
    counts.sequences++
    for (let count = 0; count < stepsPerSequence; count++) {
      const before = history.at(-1)!
      const intent = structuredClone(before.intent)
      const site = intent.sites[pick([favorite, favorite, favorite, 0, 1, 2])]!
      const step = drawStep({ stage, isRelease, pick, intent, site, history, document: await stage.document() })
      story.push(`${history.length} ${site.name}: ${step.title}`)
      counts.changes++
      stage.effects.length = 0
      try {
        await step.run()
      } catch (error) {
        if (!(error instanceof Rejection)) throw error
        this.rejections.push(`rejected in sequence ${number}: ${story.pop()}: ${error.message}`)
        await stage.rollBack(before.revision)
        continue
      }
      const effects = stage.effects.filter((effect) => !isAboutNginxDefault(effect))
      if (effects.length === 0 && stage.effects.length > 0) counts.nginxDefaults++
      const visits = await visitAll(stage, intent)
      counts.requests += visits.length
      const unwanted = violations(intent, visits)
      const lifts = before.intent.sites.some((one) => one.guards.some((guard) => isLifted(intent, one, guard)))
      const opened = violations(before.intent, lifts ? visits : []).filter(
        (one) => one.guard !== undefined && isLifted(intent, one.site, one.guard),
      )
      const harm = [...unwanted, ...opened]
      const silent = harm.find((one) => !isAnnounced(one, effects))
      if (silent !== undefined) {
        const guard = silent.guard ? ` (${silent.site.name}: ${silent.guard.kind} ${silent.guard.path})` : ''
        const kind = unwanted.includes(silent) ? silent.kind : 'removed silently'
        report(this.faults, `${kind}${guard}: ${describeVisit(silent.visit)}`)
        if (!step.isTrial) return intent
        await stage.rollBack(before.revision)
        break
      }
      if (harm.length > 0) counts.announced++
      else if (!lifts && !step.isRisky && !visits.some((visit) => deservesWarning(before.intent, intent, visit))) {
        counts.harmless++
        if (effects.length > 0) report(this.falseAlarms, `false alarm: ${effects[0]!.text}`)
      }
      // Maintenance can hide announced harm until a later step, so the operator heeds the warning now.
      const isHeeded = step.isRisky && !lifts && effects.length > 0
      if (unwanted.length > 0 || step.isTrial || isHeeded) await stage.rollBack(before.revision)
      else history.push({ revision: stage.revision, intent })
    }
    return history.at(-1)!.intent
  }
}
