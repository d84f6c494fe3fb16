/** Imports with ordered rules: the table, the effects of edits to the rules, and the sequences of mixed changes. */
import test from 'ava'
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import type { Exposure } from '../../../node/features/sites/api-exposure-schemas.ts'
import { convert } from '../../../node/import/import.ts'
import { Draw, folders, officeAddress, type Format } from '../../import/generated/draw.ts'
import { haproxy } from '../../import/generated/haproxy.ts'
import { nginx } from '../../import/generated/nginx.ts'
import { agrees, checkExposure } from './exposure.ts'
import { describeVisit, office, stranger, type Visit } from './model.ts'
import { checkSequences } from './sequences.ts'
import { Rejection, Stage } from './stage.ts'
import { startsWithRules } from './starts.ts'

const { HAECHI_SEED = '1', HAECHI_SEQUENCES = '30', HAECHI_REPLAY } = process.env
const numbers = HAECHI_REPLAY?.split(',').map(Number) ?? [...Array(Number(HAECHI_SEQUENCES)).keys()]
const paths = ['', ...folders].flatMap((first) =>
  ['/other', ...folders].flatMap((second) => ['', '/a.js', '/a?view=full'].map((rest) => first + second + rest)),
)

function documentOf(format: Format, draw: Draw, { ports, servers }: Stage): ConfigurationDocument {
  const members = { steady: '127.0.0.1:1', failing: '127.0.0.1:2' }
  const site = format.site(draw, {
    name: 'a',
    bind: `127.0.0.1:${ports[0]!.port}`,
    pools: { red: members, blue: members },
  })
  const lines = site.filter((line) => !/^\s*(maxconn|limit_req)/.test(line))
  const result = convert(format.file(lines.join('\n').replaceAll(officeAddress, office.address)), format.name)
  if (typeof result === 'string') throw new Error(result)
  const document = result.document as ConfigurationDocument
  const pools = document.pools.map(({ name }, at) => ({
    name,
    members: [{ name: 'a', address: '127.0.0.1', port: servers[at] }],
  }))
  return { ...document, pools } as ConfigurationDocument
}

/** Each document without one rule, with that rule at the end of its list, or with a `stop` for one path before it. */
function* editsOf(document: ConfigurationDocument, draw: Draw): Generator<string> {
  for (const owner of document.listeners.flatMap((listener) => [listener, ...listener.routes])) {
    const { rules } = owner
    for (const [at, rule] of rules?.entries() ?? []) {
      const rest = rules!.toSpliced(at, 1)
      owner.rules = draw.oneOf([
        rest,
        [...rest, rule],
        rules!.toSpliced(at, 0, { paths: [draw.oneOf(folders)], stop: true }),
      ])
      yield `${owner.name}: ${JSON.stringify(owner.rules)}`
      owner.rules = rules!
    }
  }
}

/** The URL of a row must always agree with it. Other URLs must, unless the table says that they were not checked. */
async function wrongRows(stage: Stage, document: ConfigurationDocument): Promise<string[]> {
  const { rows, notChecked } = await stage.get<Exposure>('/exposure')
  const wrong = notChecked.length > 0 ? [] : (await checkExposure(stage)).differences
  for (const row of rows.filter(({ condition }) => condition === '')) {
    const { hostname, pathname } = new URL(row.url)
    const [visit] = await stage.visitors.visit([stage.ports[0]!], [hostname], [pathname], [stranger])
    if (!agrees(row, visit!, document)) wrong.push(`${describeVisit(visit!)}, but the table has ${row.action}`)
  }
  return wrong
}

test.serial('an edit of imported rules that admits a refused request is a hard effect', async (t) => {
  t.timeout(900_000)
  const stage = await Stage.start(t)
  const visit = (): Promise<Visit[]> =>
    stage.visitors.visit([stage.ports[0]!], ['other.test'], paths, [office, stranger])
  const faults: string[] = []
  const counts = { edits: 0, opening: 0 }
  for (const number of numbers) {
    const draw = new Draw(Number(HAECHI_SEED), number)
    stage.visitors.close()
    await stage.change('PUT', '/config', { haechi: 1 })
    await stage.change('PUT', '/config', documentOf(number % 2 === 0 ? haproxy : nginx, draw, stage))
    const [document, revision, before] = [await stage.document(), stage.revision, await visit()]
    const found = await wrongRows(stage, document)
    for (const edit of before.some(({ status }) => status >= 400) ? editsOf(document, draw) : []) {
      stage.effects.length = 0
      try {
        await stage.change('PUT', '/config', document)
      } catch (error) {
        if (error instanceof Rejection) continue
        throw error
      }
      const opened = (await visit()).find((one, at) => one.reached && [403, 410].includes(before[at]!.status))
      counts.edits++
      if (opened !== undefined) counts.opening++
      if (opened !== undefined && stage.effects.length === 0) found.push(`${describeVisit(opened)} after ${edit}`)
      await stage.rollBack(revision)
    }
    if (found.length > 0) faults.push(`HAECHI_SEED=${HAECHI_SEED} HAECHI_REPLAY=${number}: ${found[0]}`)
  }
  t.log([JSON.stringify(counts), ...faults].join('\n'))
  t.is(faults.length, 0)
  t.true(counts.opening >= Math.floor(numbers.length / 10))
})

test.serial('changes by mixed writers keep the guards that rules set, unless a hard effect says so', (t) => {
  t.timeout(900_000)
  return checkSequences(t, HAECHI_SEED, numbers, undefined, startsWithRules)
})
