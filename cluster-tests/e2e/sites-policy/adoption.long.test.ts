/** A real node of 0.5.0 stores the sites. After its upgrade, each document is applied again and adopted. */
import test from 'ava'
import type { Exposure } from '../../../node/features/sites/api-exposure-schemas.ts'
import { unavailableReason } from '../../release/checkout.ts'
import { checkExposure } from './exposure.ts'
import { Judge, visitAll } from './judge.ts'
import { concrete, describeVisit, isBelow, siteOf, spellings, violationsOf, type Intent, type Visit } from './model.ts'
import { Stage } from './stage.ts'
import { urlOf } from './writers.ts'

const { HAECHI_SEED = '1', HAECHI_SEQUENCES = '40', HAECHI_REPLAY } = process.env
const numbers = HAECHI_REPLAY?.split(',').map(Number) ?? [...Array(Number(HAECHI_SEQUENCES)).keys()]
const release = '0.5.0'
const unavailable = unavailableReason(release)
const releaseTest = unavailable === undefined ? test : test.skip

/**
 * `closed`: the request avoided a guard, and is now refused.
 * `ambiguous`: a permitted client's odd spelling gains or loses the 400 that comes with rules for paths.
 */
function compare(intent: Intent, old: Visit, now: Visit): 'same' | 'closed' | 'ambiguous' | 'changed' {
  if (old.reached?.server === now.reached?.server && old.reached?.path === now.reached?.path) return 'same'
  const isPermitted = [old, now].every((visit) => violationsOf(intent, visit).length === 0)
  if (isPermitted && spellings.includes(old.path) && [old.status, now.status].includes(400)) return 'ambiguous'
  if (now.reached !== undefined) return 'changed'
  return violationsOf(intent, old).some(({ kind }) => kind === 'open') ? 'closed' : 'changed'
}

/** Whether a finding has an example that covers a request. One for a site also stands for its copies for unknown hosts. */
function reports({ host, text }: Exposure['findings'][number]['ways'][number], visit: Visit, intent: Intent): boolean {
  const [reported, named] = [siteOf(intent, concrete(host)), siteOf(intent, visit.host)]
  const folders = text.toLowerCase().matchAll(new RegExp(`:${visit.to.port}(/[\\w.]+)?`, 'g'))
  const isSameSite = reported === named || (named === undefined && reported!.server === visit.reached!.server)
  return isSameSite && folders.some(([, folder = '']) => isBelow(visit.path, folder))
}

releaseTest(
  `adopting the sites of ${release} only closes ways around guards ${unavailable ?? ''}`.trim(),
  async (t) => {
    t.timeout(900_000)
    const stage = await Stage.start(t, release)
    const judge = new Judge(stage, HAECHI_SEED, true)
    const stored = []
    for (const number of numbers) {
      const intent = await judge.run(number)
      stored.push({ number, intent, document: await stage.document(), visits: await visitAll(stage, intent) })
    }
    await stage.upgrade()
    const faults: string[] = []
    const counts = { adopted: 0, same: 0, closed: 0, ambiguous: 0, changed: 0, stillOpen: 0 }
    for (const { number, intent, document, visits } of stored) {
      const check = async (when: string, before: Visit[]): Promise<Visit[]> => {
        const after = await visitAll(stage, intent)
        const results = after.map((now, at) => compare(intent, before[at]!, now))
        if (when === 'adopted') for (const result of results) counts[result]++
        const at = results.indexOf('changed')
        if (at >= 0) faults.push(`sequence ${number}, ${when}: ${describeVisit(after[at]!)}, not ${before[at]!.status}`)
        const [difference] = (await checkExposure(stage)).differences
        if (difference !== undefined) faults.push(`sequence ${number}, ${when}: ${difference}`)
        return after
      }
      stage.visitors.close()
      await stage.change('PUT', '/config', { haechi: 1 })
      await stage.change('PUT', '/config', document)
      const upgraded = await check('upgraded', visits)
      stage.effects.length = 0
      for (const site of intent.sites) {
        if ((await stage.get<{ adoptable: number }>(`${urlOf(site)}/settings`)).adoptable === 0) continue
        await stage.change('POST', `${urlOf(site)}/adopt`).then(
          () => counts.adopted++,
          ({ message }) => faults.push(`sequence ${number}: ${message}`),
        )
      }
      faults.push(...stage.effects.map(({ text }) => `sequence ${number}, hard effect: ${text}`))
      const adopted = await check('adopted', upgraded)
      // A stored route without maintenance is no way around a guard: it may be meant to stay in service.
      const open = adopted.filter((one) =>
        violationsOf(intent, one).some(({ kind, guard }) => kind === 'open' && guard!.kind !== 'maintenance'),
      )
      counts.stillOpen += open.length
      const { findings } = await stage.get<Exposure>('/exposure')
      const unreported = open.find((one) => !findings.some(({ ways }) => ways.some((way) => reports(way, one, intent))))
      if (unreported !== undefined) faults.push(`sequence ${number}, no finding: ${describeVisit(unreported)}`)
    }
    t.log([`${release} with ${judge.score}`, JSON.stringify(counts), ...faults].join('\n'))
    t.is(faults.length, 0)
    t.true(counts.adopted >= numbers.length / 2)
  },
)
