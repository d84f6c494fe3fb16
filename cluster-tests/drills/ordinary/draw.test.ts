import test from 'ava'
import { drawRounds, endsConnections, kinds, namesOf } from './draw.ts'

test('the same seed draws the same events, and another seed draws others', (t) => {
  t.deepEqual(drawRounds(7, 60), drawRounds(7, 60))
  t.notDeepEqual(drawRounds(7, 60), drawRounds(8, 60))
})

test('19 events cover every harmless event, and the first control of each kind', (t) => {
  const drawn = new Set(drawRounds(1, 19).flatMap((round) => round.map(({ name }) => name)))
  const missing = kinds.flatMap(namesOf).filter((name) => !drawn.has(name))
  t.deepEqual(missing, ['kill-holder', 'power-off-standby'])
})

test('60 machine events get each control twice, 60 server events get three, and a single event gets none', (t) => {
  const controls = (only: string): string[] =>
    drawRounds(1, 60, only).flatMap((round) => round.filter(({ isControl }) => isControl).map(({ name }) => name))
  const twice = ['kill-holder', 'power-off', 'power-off-standby'].flatMap((name) => [name, name])
  t.deepEqual(controls('machines').toSorted(), twice)
  t.deepEqual(controls('servers'), ['broken-server', 'broken-server', 'broken-server'])
  t.deepEqual(controls('deployment'), [])
})

test('every machine event has a site with two tiers, a database, and both limits', (t) => {
  for (const { sites } of drawRounds(1, 60, 'machines').flat()) {
    t.true(sites.some(({ innerPort }) => innerPort !== undefined))
    const databases = sites.filter(({ software }) => software === 'database')
    t.deepEqual(
      databases.map(({ limit }) => limit),
      [undefined, 'member', 'source'],
    )
  }
})

test('60 server events fit into 12 rounds, in which no site has two events', (t) => {
  for (let seed = 0; seed < 50; seed++) {
    const rounds = drawRounds(seed, 60, 'servers')
    t.true(rounds.length <= 12, `seed ${seed}`)
    for (const round of rounds) t.is(new Set(round.map(({ sites }) => sites[0])).size, round.length, `seed ${seed}`)
    const origins = new Set(rounds.flat().map(({ sites }) => sites[0]!.origin))
    t.deepEqual([...origins].toSorted(), ['imported', 'published'])
  }
})

test('machine events run alone, stay within their ranges, and end with events that keep connections', (t) => {
  for (let seed = 0; seed < 50; seed++) {
    const rounds = drawRounds(seed, 60, 'machines')
    t.true(rounds.every((round) => round.length === 1))
    const events = rounds.flat()
    t.false(events.slice(-10).some(({ name }) => endsConnections(name)))
    for (const { lengthMs, syncMs, rate } of events.filter(({ isControl }) => !isControl))
      t.true(lengthMs >= 300 && lengthMs <= 2500 && syncMs >= 100 && syncMs <= 2000 && rate >= 3 && rate <= 40)
  }
})
