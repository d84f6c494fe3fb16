/**
 * One disaster, determined by its seed. A cluster works, and the hypervisor takes two snapshots of it. Later any subset
 * of its machines is reverted or damaged, and an operator has to get the cluster back.
 */
import { peer } from '../../../consensus/scenarios/harness.ts'
import type { Outcome } from '../environment/simulation.ts'
import { Histories } from './history.ts'
import { recover } from './operator.ts'
import { Site } from './site.ts'

/** A revert takes longer than any promise or election timeout lasts. */
const revertMs = 1000
/** More entries than a compaction keeps. */
const burstEntries = 1100

type Fate = 'intact' | 'disk' | 'memory' | 'damage'
const mixes: readonly (readonly Fate[])[] = [
  ['disk'],
  ['memory'],
  ['intact', 'disk', 'memory'],
  ['disk', 'memory', 'damage'],
  ['intact', 'damage'],
  ['intact', 'disk', 'memory', 'damage'],
]

/** Runs `seed`; throws with a transcript when an invariant breaks. */
export function runDisaster(seed: number, trace: boolean): Outcome {
  const histories = new Histories()
  /** The same seed gives the same run, so a run that stops early is an exact snapshot, with every process's memory. */
  const after = (periods: number): Site => {
    const site = new Site(seed, histories, trace)
    const changesMembers = site.machines.size === 1 || site.random() < 0.15
    for (const machine of site.all) machine.start()
    site.reaches(() => site.judge.holders.length > 0, 3000)
    for (let period = 0; period < periods; period += 1) {
      if (changesMembers) changeMembers(site, period)
      work(site, site.pick([1, 3, 6]))
    }
    return site
  }
  const site = after(3)
  strike(site, after)
  recover(site)
  const { counts, time } = site
  return { counts, simulatedMs: time.now, events: time.events, transcript: () => site.transcript() }
}

/** Everyday events: changes, compactions, hand-overs and restarts. */
function work(site: Site, events: number): void {
  for (let left = events; left > 0; left -= 1) {
    const machine = site.pick(site.all)
    const choice = site.random()
    if (choice < 0.004) {
      for (const leader of site.leaders) for (let count = 0; count < burstEntries; count += 1) site.write(leader)
      site.run(200)
      for (const one of site.all) one.compact()
    } else if (choice < 0.5) for (const leader of site.leaders) site.write(leader)
    else if (choice < 0.65) site.write(machine)
    else if (choice < 0.82) machine.compact()
    else if (choice < 0.9) for (const { driver } of site.leaders) void driver!.transfer()
    else if (machine.life !== undefined) {
      machine.powerOff()
      site.run(site.pick([10, 10, 400, 1600]))
      machine.start()
    }
    site.run(site.between(0, site.pick([5, 100])))
  }
}

/** Adds a machine, or removes one for good. */
function changeMembers(site: Site, period: number): void {
  const [leader] = site.leaders
  if (leader === undefined || site.random() < 0.3) return
  const leaving = site.pick(site.all)
  if (leaving === leader || site.machines.size < 3 || site.random() < 0.5)
    return site.join(leader, peer(`n${period}`, period === 2 ? 'witness' : 'node'))
  let isRemoved = false
  void leader.driver!.removePeer(leaving.id).then(({ ok }) => (isRemoved = ok))
  if (!site.reaches(() => isRemoved, 12_000)) return
  site.note(leaving.id, 'is removed')
  leaving.powerOff()
  site.machines.delete(leaving.id)
}

/** Reverts and damages machines, at once or in turn, while the others run, are off, or are cut off. */
function strike(site: Site, snapshot: (periods: number) => Site): void {
  const { wires, judge, machines } = site
  const mix = site.pick(mixes)
  const times = site.pick([[1], [2], [1, 2]])
  const fates = new Map(site.all.map(({ id }) => [id, site.pick(mix)]))
  if (site.random() < 0.8) fates.set(site.pick(site.all).id, 'intact')
  if (!fates.values().some((fate) => fate !== 'intact')) fates.set(site.pick(site.all).id, mix.at(-1)!)
  const victims = [...fates.keys()].filter((id) => fates.get(id) !== 'intact').toSorted(() => site.random() - 0.5)
  const intact = site.all.filter(({ id }) => !victims.includes(id))
  const others = site.pick(['running', 'off', 'off', 'cut off', 'cut off'])
  for (const leader of site.leaders) site.write(leader)
  // Long enough for every member to store its commit index.
  if (site.random() < 0.7) site.run(350)
  site.note('', `— ${[...fates].map((pair) => pair.join(': ')).join(', ')}; the intact ones are ${others} —`)
  if (others === 'off') for (const machine of intact) machine.powerOff()
  const groups = site.random() < 0.75 ? [victims] : victims.map((id) => [id])
  for (const group of groups) {
    for (const id of group) {
      machines.get(id)!.powerOff()
      // The leader may become the anchor meanwhile.
      if (site.random() < 0.2) site.run(1600)
    }
    work(site, 1)
    site.run(revertMs)
    judge.isPartitioned = others === 'cut off'
    for (const id of group) {
      if (judge.isPartitioned) for (const other of intact) wires.cut(id, other.id)
      if (fates.get(id) === 'damage') machines.get(id)!.damage()
      else site.revert(id, snapshot(site.pick(times)), fates.get(id) === 'memory')
      machines.get(id)!.start()
      site.run(site.between(0, site.pick([10, 10, 10, 500])))
    }
    site.run(site.pick([200, 1200, 1200]))
    work(site, site.pick([0, 3, 8]))
  }
  site.note('', '— all machines run and are connected —')
  wires.heal()
  judge.isPartitioned = false
  judge.disturbed()
  for (const machine of site.all) machine.start()
  work(site, site.pick([0, 0, 4]))
}
