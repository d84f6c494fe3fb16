/**
 * One randomised run of a simulated cluster, wholly determined by its seed: a safety phase in which everything goes
 * wrong that may go wrong, then a heal phase in which the cluster must make progress within bounds.
 */
import type { NodeId, TimingProfile } from '../../consensus/core/types.ts'
import { randomFrom } from '../../consensus/scenarios/events.ts'
import { members, peer } from '../../consensus/scenarios/harness.ts'
import { Clients } from './clients.ts'
import { anchors, earlierTerm, forgottenPromises, lateAnswers, rivalChanges, unwrittenAdmission } from './plots.ts'
import { SimulatedCluster } from './cluster.ts'
import type { Outcome } from './environment/simulation.ts'
import { slowDiskTrial, trial } from './trials.ts'

/** Clock rates of machines lie within 1 ± this. */
const drift = 0.05
const safetyMs = 3000
/**
 * How many writes in a row one step of the heal phase may take on slow disks. An election needs three, and a witness
 * that wins needs a second election. The rest is for split votes, writes in progress, restarts and snapshots.
 */
const writesPerStep: number = 20

const shapes = [
  ['a', 'b', 'w!'],
  ['a', 'b', 'w!'],
  ['a', 'b', 'w!'],
  ['a', 'b', 'c'],
  ['a', 'b', 'c'],
  ['a', 'b', 'c', 'd', 'e'],
  ['a', 'b'],
  ['a'],
  ['a', 'b', 'c', 'w!'],
] as const

/**
 * The fault profiles. `plain` and `rough` mix all faults. `storm` delays most messages, so that elections collide and
 * logs diverge. `orphans` kills leaders whose entries reached only a minority (figure 3.7 of the dissertation).
 * `shuffle` keeps changing the membership. `disks` makes disks slow, full and corrupt. `earlier term`, `rivals`,
 * `promises` and `anchors` are scripted (`plots.ts`).
 */
const moods = [
  'plain',
  'rough',
  'rough',
  'storm',
  'storm',
  'orphans',
  'orphans',
  'shuffle',
  'shuffle',
  'disks',
  'disks',
  'earlier term',
  'rivals',
  'promises',
  'anchors',
] as const

/** Runs `seed`; throws with a transcript when an invariant breaks. */
export function runSeed(seed: number, trace = false): Outcome {
  const random = randomFrom(seed ^ 0x5bd1e995)
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!
  const between = (low: number, high: number) => low + random() * (high - low)
  const mood = pick(moods)
  const isPlot = mood === 'earlier term' || mood === 'rivals' || mood === 'promises' || mood === 'anchors'
  const cluster = new SimulatedCluster({
    seed,
    trace,
    membership: members(
      ...(mood === 'anchors'
        ? pick(shapes.filter(({ length }) => length > 2))
        : mood === 'promises'
          ? ['a', 'b', pick(['c', 'w!'])]
          : mood === 'rivals' || (mood === 'shuffle' && random() < 0.5)
            ? ['a', 'b', 'c', 'w!']
            : pick(shapes)),
    ),
    network:
      mood === 'plain' || isPlot
        ? { delayMs: [0.1, 1], loss: 0, duplicate: 0, straggle: 0, breaks: 0, lostReplies: 0, wild: false }
        : mood === 'storm'
          ? {
              delayMs: [0.1, 30],
              loss: pick([0, 0.1, 0.2]),
              duplicate: 0.3,
              straggle: pick([0.1, 0.2, 0.3]),
              breaks: pick([0, 0.01]),
              lostReplies: 0,
              wild: random() < 0.5,
            }
          : {
              delayMs: [0.1, pick([1, 5, 30])],
              loss: pick([0, 0.02, 0.2]),
              duplicate: 0.1,
              straggle: pick([0, 0.02]),
              breaks: pick([0, 0.01]),
              lostReplies: pick([0, 0.02]),
              wild: random() < 0.2,
            },
    disk: { writeMs: [0.1, isPlot ? 2 : pick([1, 5, 30])], full: false },
  })
  if (!isPlot) cluster.fenceFails = pick([0, 0.15])
  // Far shorter than in production, so that anchors come and go within one run.
  if (mood === 'anchors' || (!isPlot && random() < 0.5)) cluster.anchorAfterMs = between(250, 700)
  const { hosts, wires, time } = cluster
  const fastDisk = [0.1, 1] as const
  const set = (id: NodeId) => {
    const host = cluster.host(id)
    host.rate = pick([1 - drift, 1, 1 + drift, between(1 - drift, 1 + drift)])
    host.offsetMs = between(0, 1e6)
    cluster.start(id)
  }
  time.settle()
  for (const id of hosts.keys()) set(id)
  // A separate generator, so that this choice does not change the seed's other draws.
  if (randomFrom(seed ^ 0x7a1f5)() < 0.5) cluster.availabilityFirst()
  const clients = new Clients(cluster)
  const everyMs = pick([8, 25, 60])
  if (mood !== 'promises' && (mood !== 'anchors' || random() < 0.3))
    for (let count = pick([1, 3, 5]); count > 0; count -= 1) clients.start(everyMs)
  const spare = ['s', 't']
  const anyone = () => pick([...hosts.keys()])
  /** The faults end with the safety phase, also those that were planned in it. */
  let well = false
  const later = (ms: number, run: () => void) => time.after(ms, () => well || run())
  /** Every third cluster divides its leases. */
  const divides = seed % 3 === 0
  if (divides) cluster.names.trouble(() => well)
  let mayRot = mood === 'disks' || random() < 0.1

  /** The leader gets something into its log that only one other machine may learn of, and dies or is cut off. */
  const orphan = () => {
    const { leader } = cluster
    const driver = leader === undefined ? undefined : cluster.awake(leader)
    if (leader === undefined || driver === undefined) return
    const others = [...hosts.keys()].filter((id) => id !== leader)
    const confidant = random() < 0.6 && others.length > 0 ? pick(others) : undefined
    for (const other of others) if (other !== confidant) wires.cut(leader, other)
    cluster.note(leader, `is heard by ${confidant ?? 'nobody'} alone`)
    if (mood === 'shuffle' || random() < 0.15) {
      const members = driver.core.membership.voters.map(({ id }) => id).filter((id) => id !== leader)
      if (members.length > 0) void driver.removePeer(pick(members))
    }
    // A large entry fills a message, so the rest of the log arrives later.
    const bytes = random() < 0.3 ? 150_000 : 0
    for (let count = Math.floor(between(1, 4)); count > 0; count -= 1) clients.once(leader, 'write', undefined, bytes)
    const dies = random() < 0.8
    later(between(2, 50), () => {
      if (dies) cluster.crash(leader)
      if (confidant !== undefined && random() < 0.5) wires.cut(leader, confidant)
    })
    later(between(60, 500), () => {
      wires.heal()
      if (random() < 0.7) cluster.start(leader)
    })
  }

  /** A leader that one machine has not heard of for a while has to step down within its lease. */
  const stumble = () => {
    const { leader } = cluster
    if (leader === undefined || cluster.awake(leader) === undefined) return
    const other = anyone()
    if (other === leader) return
    wires.cutOneWay(leader, other)
    cluster.note(leader, `does not reach ${other}, and its disk is full for a moment`)
    later(between(250, 500), () => {
      const { faults } = cluster.host(leader).disk
      faults.full = true
      clients.once(leader, 'write')
      later(between(1, 40), () => {
        faults.full = false
        wires.heal()
      })
    })
  }
  /** Cut off a leader just after its hand-over, before it learns of its successor, so that its view is stale. */
  const overtaken = () => {
    const { leader } = cluster
    const driver = leader === undefined ? undefined : cluster.awake(leader)
    if (leader === undefined || driver === undefined) return
    cluster.note(leader, 'hands over and is cut off')
    cluster.counts.transfers += 1
    void driver.transfer()
    later(between(2, 30), () => {
      for (const other of hosts.keys()) wires.cut(leader, other)
    })
    // Limit concurrent writes, because the history checker tries every order of overlapping ones.
    let open = 0
    for (let ms = 10; ms < 220; ms += between(5, 20)) {
      later(ms, () => {
        const next = [...hosts.values()].find(({ id, driver: one }) => id !== leader && one?.core.role === 'leader')?.id
        if (next !== undefined && open < 2) {
          open += 1
          clients.once(next, 'write', () => {
            open -= 1
          })
        }
        clients.once(leader, 'read')
      })
    }
    later(between(230, 500), () => wires.heal())
  }
  if (mood === 'shuffle') {
    // A leader that wants to change the membership before it has committed anything.
    cluster.onLeader = (id) => {
      if (random() < 0.4) return
      const driver = cluster.awake(id)
      if (driver === undefined) return
      const voters = driver.core.membership.voters.map((voter) => voter.id)
      const out = [...hosts.keys()].find((name) => !voters.includes(name))
      if (out !== undefined && random() < 0.5) void driver.addPeer(peer(out, cluster.host(out).role))
      else void driver.removePeer(pick(voters))
    }
  }

  const actions: readonly [weight: number, run: (id: NodeId) => void][] = [
    [4, (id) => cluster.crash(id)],
    [
      mood === 'storm' ? 4 : 2,
      (id) => {
        cluster.crash(id)
        cluster.start(id)
      },
    ],
    [
      4,
      (id) => {
        cluster.freeze(id)
        later(between(10, 700), () => cluster.thaw(id))
      },
    ],
    [
      2,
      (id) => {
        for (const other of hosts.keys()) wires.cut(id, other)
        cluster.note(id, 'is cut off')
      },
    ],
    [
      2,
      (id) => {
        const other = anyone()
        wires.cut(id, other)
        cluster.note(id, `is cut from ${other}`)
      },
    ],
    [
      3,
      (id) => {
        const other = anyone()
        wires.cutOneWay(id, other)
        cluster.note(id, `does not reach ${other}`)
      },
    ],
    [4, () => wires.heal()],
    [4, (id) => cluster.snapshot(id)],
    [mood === 'disks' ? 6 : 2, stumble],
    [mood === 'plain' || mood === 'rough' ? 5 : 1, overtaken],
    [mood === 'orphans' ? 25 : mood === 'shuffle' ? 10 : 2, orphan],
    [
      2,
      (id) => {
        const { life, driver } = cluster.host(id)
        if (life !== undefined && driver !== undefined && !life.frozen) driver.core.requestSnapshot(life.now())
      },
    ],
    [
      2,
      (id) => {
        cluster.counts.transfers += 1
        void cluster.awake(id)?.transfer()
      },
    ],
    [1, (id) => void cluster.awake(id)?.requestTransfer(anyone())],
    [2, (id) => cluster.replay(id)],
    [
      // A pair changes its quorum for a clean stop, so that must meet the other faults often.
      hosts.size === 2 ? 10 : 1,
      (id) => {
        cluster.end(id)
        later(between(0, 2500), () => {
          if (!cluster.stopped.has(id)) return
          cluster.crash(id)
          cluster.start(id)
        })
      },
    ],
    [
      mood === 'shuffle' ? 6 : 1,
      (id) => {
        const driver = cluster.awake(id)
        if (driver === undefined) return
        const { voters, learners } = driver.core.membership
        const out = [...hosts.keys()].filter((name) => ![...voters, ...learners].some((member) => member.id === name))
        // Messages of the old machine must not count for the new one: streams and sessions are bound to a certificate.
        if (out.length > 0) cluster.readmit(pick(out), driver, random() < 0.5 && !wires.faults.wild)
      },
    ],
    [
      2,
      () => {
        const preference = {
          preferred: random() < 0.2 ? '' : anyone(),
          preempt: random() < 0.5,
          preemptDelayMs: between(50, 500),
        }
        cluster.note(preference.preferred, `is to lead${preference.preempt ? ', and to take over' : ''}`)
        for (const id of hosts.keys()) cluster.awake(id)?.prefer(preference)
      },
    ],
    [
      6,
      (id) => {
        // Usually all nodes apply the new timing in turn, but sometimes only a few do before the next change.
        const profile = pick<TimingProfile>(['balanced', 'fast', 'wan'])
        const all = random() < 0.7
        for (const one of hosts.keys())
          if (all || one === id) later(between(0, 30), () => cluster.setTiming(one, profile))
      },
    ],
    [
      mood === 'disks' ? 8 : 1,
      (id) => {
        const { faults } = cluster.host(id).disk
        const slow = random() < 0.6
        if (slow) faults.writeMs = [1, pick([50, 400, 900])]
        else faults.full = true
        cluster.note(id, slow ? 'has a slow disk' : 'has a full disk')
        later(between(50, 900), () => {
          faults.writeMs = fastDisk
          faults.full = false
        })
      },
    ],
    [
      mood === 'disks' ? 3 : 0.5,
      () => {
        cluster.note('', 'all disks stall')
        for (const { disk } of hosts.values()) disk.faults.writeMs = [between(300, 600), 900]
        later(between(20, 300), () => {
          for (const { disk } of hosts.values()) disk.faults.writeMs = fastDisk
        })
      },
    ],
    [
      mood === 'disks' ? 3 : 0,
      (id) => {
        const host = cluster.host(id)
        // Corrupt at most one disk. Data that two of three nodes lose cannot be recovered.
        if (!mayRot || hosts.size < 3) return
        const what = host.disk.rot()
        if (what === undefined) return
        mayRot = false
        cluster.checks.rotted(id)
        cluster.note(id, `a bit rots in ${what}`)
      },
    ],
    [
      mood === 'shuffle' ? 8 : 1,
      (id) => {
        const name = spare.find((one) => !hosts.has(one))
        const driver = cluster.awake(id)
        if (name === undefined || driver === undefined) return
        const { membership } = driver.core
        cluster.note(id, `wants ${name} in`)
        cluster.add(name, 'node', membership)
        set(name)
        void driver.addPeer(peer(name))
      },
    ],
    [
      mood === 'shuffle' ? 8 : 1,
      (id) => {
        const gone = anyone()
        cluster.note(id, `wants ${gone} out`)
        void cluster.awake(id)?.removePeer(gone)
      },
    ],
  ]
  const total = actions.reduce((sum, [weight]) => sum + weight, 0)

  // This also uses a separate generator.
  if (divides && hosts.size === 1 && !isPlot && randomFrom(seed ^ 0x3d4d5)() < 0.5)
    unwrittenAdmission({ cluster, clients, random, endMs: safetyMs }, set)
  if (mood === 'earlier term') earlierTerm({ cluster, clients, random, endMs: safetyMs * 2 })
  else if (mood === 'rivals') rivalChanges({ cluster, clients, random, endMs: safetyMs * 2 })
  else if (mood === 'promises')
    (random() < 0.5 ? forgottenPromises : lateAnswers)({ cluster, clients, random, endMs: safetyMs * 2 })
  else if (mood === 'anchors') anchors({ cluster, clients, random, endMs: safetyMs * 3 })
  else
    while (time.now < safetyMs) {
      cluster.run(between(1, 120))
      // Most things are interesting when they happen to the leader.
      const { leader } = cluster
      const id = leader !== undefined && random() < 0.5 ? leader : anyone()
      let choice = random() * total
      for (const [weight, run] of actions) {
        choice -= weight
        if (choice >= 0) continue
        run(id)
        break
      }
      // Sometimes restart a machine, so that progress stays possible.
      const down = [...hosts.values()].filter(({ life }) => life === undefined)
      if (down.length > 0 && random() < 0.35) cluster.start(pick(down).id)
    }

  well = true
  cluster.onLeader = undefined
  slowDownDisks(cluster, randomFrom(seed ^ 0x510d15c))
  heal(cluster, clients, divides)
  return {
    counts: { ...cluster.counts },
    simulatedMs: time.now,
    events: time.events,
    transcript: () => cluster.transcript(),
  }
}

/** In every fourth run, one disk or all take up to 2 s for each write from now on, steadily or not. */
function slowDownDisks({ hosts }: SimulatedCluster, random: () => number): void {
  if (random() >= 0.25) return
  const all = [...hosts.values()]
  const slowestMs = [100, 300, 700, 2000][Math.floor(random() * 4)]!
  const fastestMs = random() < 0.5 ? slowestMs : 100
  for (const { disk } of random() < 0.7 ? all : [all[Math.floor(random() * all.length)]!])
    disk.faults.writeMs = [fastestMs, slowestMs]
}

/** The faults end, but slow disks stay slow: there must be a leader, a lease, progress, and equal states. */
function heal(cluster: SimulatedCluster, clients: Clients, divides: boolean): void {
  const { hosts, wires } = cluster
  const writeMs = Math.max(...[...hosts.values()].map(({ disk }) => disk.faults.writeMs[1]))
  const isSlow = writeMs > 30
  if (isSlow) {
    cluster.diskAllowanceMs = writesPerStep * writeMs
    // The history checker tries every order of overlapping writes, and slow ones all overlap.
    clients.stop()
  }
  wires.heal()
  Object.assign(wires.faults, {
    loss: 0,
    straggle: 0,
    duplicate: 0,
    delayMs: [0.2, 1],
    breaks: 0,
    lostReplies: 0,
    wild: false,
  })
  cluster.fenceFails = 0
  // Machines that were not readmitted by now keep their old disks.
  cluster.settingUp.clear()
  for (const { id, disk } of hosts.values()) {
    if (cluster.stopped.has(id)) cluster.crash(id)
    disk.faults.full = false
    cluster.thaw(id)
    cluster.start(id)
  }
  cluster.note('', `— all is well again, and a write takes up to ${writeMs} ms —`)
  cluster.run(1500 + 2 * writeMs)
  // Without a majority of sound logs there is nothing to expect but safety.
  const membership = newestMembership(cluster)
  const sound = membership.filter((id) => hosts.get(id)?.driver !== undefined).length
  if (sound * 2 <= membership.length) {
    clients.stop()
    cluster.run(500)
    clients.check()
    return
  }
  cluster.until(
    () => {
      cluster.overrideLostAnchor()
      return cluster.leader !== undefined
    },
    3000,
    'a leader after healing',
  )
  const members = () => [...hosts.values()].filter(({ id, life }) => life !== undefined && cluster.isMember(id))
  const holder = () => [...hosts.values()].some(({ leaseUntilMs }) => leaseUntilMs > cluster.time.now)
  // A cluster whose only nodes were removed has nobody to hold a lease.
  const mayHold = () => {
    const { leader } = cluster
    return (
      leader === undefined ||
      cluster
        .core(leader)!
        .membership.voters.some(({ id, role }) => role === 'node' && hosts.get(id)?.life !== undefined)
    )
  }
  if (divides && mayHold()) {
    let voters: readonly NodeId[] = []
    cluster.names.heal(() => {
      // Without a leader, keep the previous list.
      if (cluster.leader === undefined) return voters
      return (voters = cluster
        .core(cluster.leader)!
        .membership.voters.flatMap(({ id, role }) =>
          role === 'node' && hosts.get(id)?.life !== undefined ? [id] : [],
        ))
    })
  }
  cluster.until(() => !mayHold() || holder(), 5000, 'somebody holds the lease')
  let wrote = false
  let asked = -Infinity
  cluster.until(
    () => {
      const { leader } = cluster
      if (!wrote && leader !== undefined && cluster.time.now - asked > 300 + 2 * writeMs) {
        asked = cluster.time.now
        clients.once(leader, 'write', (ok) => {
          wrote ||= ok
        })
      }
      return wrote
    },
    5000,
    'a write succeeds',
  )
  clients.stop()
  const awaited = new Set(members().map(({ id }) => id))
  for (const id of awaited) {
    let tried = -Infinity
    cluster.until(
      () => {
        if (!cluster.isMember(id)) awaited.delete(id)
        if (awaited.has(id) && cluster.time.now - tried > 500) {
          tried = cluster.time.now
          clients.once(id, 'read', (ok) => ok && awaited.delete(id))
        }
        return !awaited.has(id)
      },
      5000,
      `a read through ${id}`,
    )
  }
  cluster.until(
    () => {
      const { leader } = cluster
      return (
        leader !== undefined &&
        cluster.core(leader)!.membership.learners.every(({ id }) => hosts.get(id)?.life === undefined)
      )
    },
    5000,
    'learners are promoted',
  )
  cluster.until(
    () => {
      const { leader } = cluster
      if (leader === undefined) return false
      const { commitIndex, lastIndex } = cluster.core(leader)!
      return commitIndex === lastIndex && members().every(({ registers }) => registers.applied === lastIndex)
    },
    5000,
    'everybody has applied everything',
  )
  const running = members().map(({ id }) => id)
  if (isSlow) slowDiskTrial(cluster, clients, running, writeMs)
  else trial(cluster, clients, running)
  cluster.run(100)
  cluster.checks.finish(members())
  clients.check()
}

/** The newest membership in any node's log. */
function newestMembership(cluster: SimulatedCluster): NodeId[] {
  let newest: { index: number; voters: NodeId[] } = { index: -1, voters: [] }
  for (const { driver } of cluster.hosts.values()) {
    if (driver === undefined) continue
    const { id: own, membershipIndex, membership, commitIndex } = driver.core
    // A learner never leads, so an uncommitted membership that only it has never takes effect.
    if (membershipIndex > commitIndex && membership.learners.some(({ id }) => id === own)) continue
    if (membershipIndex > newest.index)
      newest = { index: membershipIndex, voters: membership.voters.map(({ id }) => id) }
  }
  return newest.voters
}
