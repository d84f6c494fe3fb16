import test from 'ava'
import { Reachability } from './reachability.ts'

function prober() {
  const reachability = new Reachability()
  let [now, count] = [0, 0]
  const run = (ms, neighbour, echo = neighbour) => {
    for (const end = now + ms; now < end; count++) {
      const sent = now
      now += reachability.intervalMs
      reachability.record({ neighbour: neighbour(count), echo: reachability.wantsEcho && echo(count) }, sent, now)
    }
    return reachability.reach
  }
  return { reachability, run }
}
const [always, never] = [() => true, () => false]

test('a silent gateway is down after eight probes in about a second, and its outage does not count as loss', (t) => {
  const { run, reachability } = prober()
  t.like(run(5000, always), { state: 'up', lost: 0 })
  t.false(reachability.wantsEcho)
  t.like(run(850, never), { state: 'up', lost: 0 })
  t.is(run(100, never).state, 'down')
  t.like(run(500, always), { state: 'up', lost: 0 })
})

test('one lost probe in five is measured as 20 %, also if the gateway ignores echo requests', (t) => {
  const lossy = (count) => count % 5 !== 4
  for (const echo of [lossy, never]) {
    const { sent, lost } = prober().run(20_000, lossy, echo)
    t.is((lost / sent).toFixed(1), '0.2')
  }
})

test('a gateway that limits ARP replies but responds to echo requests has no loss', (t) => {
  t.like(
    prober().run(20_000, (count) => count % 20 === 0, always),
    { state: 'up', lost: 0 },
  )
})

test('one lost probe before a long stall of the process is no outage', (t) => {
  const { run, reachability } = prober()
  run(1000, always)
  reachability.record({ neighbour: false, echo: false }, 1000, 9000)
  t.is(reachability.reach.state, 'up')
})

test('a silence of 0.8 s is no outage, although earlier loss has made the probes faster', (t) => {
  const { run } = prober()
  run(2000, (count) => count !== 2)
  t.is(run(800, never).state, 'up')
})

test('bug: a silence of 0.8 s counts as two lost probes, unless it repeats within 5 s', (t) => {
  const { run } = prober()
  const lostAfter = (calmMs) => {
    run(calmMs, always)
    run(800, never)
    return run(500, always).lost
  }
  t.deepEqual([lostAfter(6000), lostAfter(6000)], [2, 4])
  t.is(lostAfter(0), 12)
})
