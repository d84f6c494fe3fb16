/** One random sequence, in which a pipeline, an operator, a schedule, uploads, restores and failing servers take turns. */
import { hash } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ScheduleView } from '../../../node/api/contract/types.ts'
import { until } from '../../../testing/until.ts'
import { seededRandom } from '../../drills/measure/random.ts'
import { addresses, hostFieldOf, isServed, isServedRight } from './clients.ts'
import { Judge, type Score, type Step } from './judge.ts'
import { applications, documentOf, edited, firstCommit, front, hostOf, partOf, poolOf, ports } from './repository.ts'
import type { Random, Repository } from './repository.ts'
import { acceptAll, nodes, type Result, type Stage } from './stage.ts'
import { Uploads } from './uploads.ts'

const turns = 6
/** Time for one other step before a schedule is due. */
const leadMs = 3000
const passphrase = '--passphrase-file passphrase'
const done: Result = { verdict: 'done', output: '' }

function randomOf(seed: string): Random {
  const next = seededRandom(hash('sha256', seed, 'buffer').readUInt32BE())
  return { chance: (share) => next() < share, pick: (list) => list[Math.floor(next() * list.length)]! }
}

export async function runSequence(stage: Stage, score: Score, seed: string, number: number): Promise<string[]> {
  for (const address of Object.values(applications).flat()) await stage.startServer(address)
  stage.stopServer(applications['news']![0]!)
  stage.write('passphrase', 'a passphrase for the tests')
  const uploads = await Uploads.prepare(stage)
  const judge = new Judge(stage, uploads.visits, score, `HAECHI_SEED=${seed} HAECHI_REPLAY=${number}`)
  await new Sequence(stage, uploads, judge, score, randomOf(`${seed} ${number}`)).run()
  return judge.transcript
}

class Sequence {
  readonly #stage: Stage
  readonly #uploads: Uploads
  readonly #judge: Judge
  readonly #score: Score
  readonly #random: Random
  #repository = firstCommit()
  /** Nobody else has changed the pipeline's objects, so a part fits the cluster. */
  #isInSync = true
  #hasBackup = false
  readonly #revisions: number[] = []
  /** The commands that end what the operator has set. */
  readonly #cleanUp = new Set<string>()
  readonly #drainedMembers = new Set<string>()

  constructor(stage: Stage, uploads: Uploads, judge: Judge, score: Score, random: Random) {
    this.#stage = stage
    this.#uploads = uploads
    this.#judge = judge
    this.#score = score
    this.#random = random
  }

  async run(): Promise<void> {
    const [stage, random] = [this.#stage, this.#random]
    const reset = () => stage.force(this.#applyLine(documentOf(firstCommit())))
    await reset()
    this.#noteOutsiders()
    const first = [...(await this.#judge.begin())]
    const served = first.filter(([visit, outcome]) => isServedRight(visit, outcome))
    if (served.length !== 20)
      throw new Error(`the start is wrong: ${first.map(([one, got]) => `\n${one.name}: ${got}`)}`)
    const actors = [
      ...Array.from({ length: 6 }, () => () => this.#pipeline()),
      ...Array.from({ length: 4 }, () => () => this.#operator()),
      ...Array.from({ length: 3 }, () => () => this.#upload()),
      ...Array.from({ length: 2 }, () => () => this.#server()),
      ...Array.from({ length: 2 }, () => () => this.#restore()),
      () => this.#rollback(),
      () => this.#schedule(),
      () => this.#otherTeam(),
    ]
    if (random.chance(0.5)) await this.#restore()
    for (let turn = 0; turn < turns; turn++) {
      stage.node = random.pick(nodes)
      this.#revisions.push((await stage.config()).revision)
      await random.pick(actors)()
    }
    for (const address of Object.values(applications).flat()) await stage.startServer(address)
    await reset()
    if (this.#cleanUp.has(ban.end)) await stage.settle()
    for (const line of this.#cleanUp) await stage.force(line).catch(() => undefined)
  }

  #command(title: string, line: string, more: Partial<Step> = {}): Step {
    return { title, run: (accepts) => this.#stage.haechi(accepts ? line + acceptAll : line), ...more }
  }

  #file(document: object): string {
    return this.#stage.write('haechi.json', JSON.stringify({ haechi: 1, ...document }))
  }

  #applyLine(document: object, manager = 'git'): string {
    return `config apply -f ${this.#file(document)} --yes --manager ${manager}`
  }

  /** What a commit intends, and what the pipeline knows after it. */
  #commit(next: Repository): Partial<Step> {
    const before = this.#repository
    const guarded = next.sites.filter(
      ({ application, policyHost }) =>
        policyHost !== undefined &&
        policyHost !== before.sites.find((one) => one.application === application)?.policyHost,
    )
    return {
      asksToRefuse: ({ client, path, application }) =>
        client === 'visitor' && path === '/admin' && guarded.some((site) => site.application === application),
      onDone: () => {
        this.#repository = next
        this.#isInSync = true
        return this.#forgetRemoved()
      },
    }
  }

  /** A member's drain ends with the member, a maintenance with the site, and a ban with the listeners. */
  async #forgetRemoved(): Promise<void> {
    const { pools, listeners } = (await this.#stage.config()).document
    const present = new Set(pools.flatMap(({ members }) => members.map(({ address }) => address)))
    for (const address of this.#drainedMembers.difference(present)) this.#judge.states.delete(`member drain ${address}`)
    const hosts = listeners.flatMap(({ routes }) => routes.flatMap((route) => route.hosts ?? []))
    if (hosts.length === 0) this.#judge.states.delete(ban.name)
    for (const host of ['shop', 'blog'].map(hostOf))
      if (!hosts.includes(host)) this.#judge.states.delete(`maintenance ${host}`)
  }

  async #pipeline(): Promise<void> {
    const before = this.#repository
    const { repository, title } = edited(before, this.#random)
    const part = this.#isInSync && this.#random.chance(0.5) && partOf(documentOf(before), documentOf(repository))
    const line = part ? `${this.#applyLine(part)} --part` : this.#applyLine(documentOf(repository))
    const step = this.#command(`pipeline: ${title}${part ? ' as a part' : ''}`, line, this.#commit(repository))
    if ((await this.#judge.run(step)) === 'refused' && this.#random.chance(0.6)) await this.#revert(before)
  }

  async #revert(to: Repository): Promise<void> {
    await this.#judge.run(this.#command('pipeline: revert', this.#applyLine(documentOf(to)), this.#commit(to)))
  }

  /** A second team adds its application with an imported part. */
  async #otherTeam(): Promise<void> {
    const variant = this.#random.pick(['with its own names', "with another site's pool name", 'without --part'])
    const pool = variant.includes('pool name') ? this.#random.pick(this.#repository.sites).pool : 'payroll'
    const part = {
      'x-haechi-part': 'add',
      pools: [poolOf(pool, [{ name: 'app', address: applications['payroll']![0]!, port: ports.server }])],
      listeners: [{ name: 'payroll', address: front, port: ports.payroll, protocol: 'http', pool }],
    }
    const line = this.#applyLine(part, 'payroll') + (variant === 'without --part' ? '' : ' --part')
    const step = this.#command(`other team: a part ${variant}`, line, { onDone: () => this.#drifted() })
    if ((await this.#judge.run(step)) === 'refused') await this.#revert(this.#repository)
  }

  #drifted(): Promise<void> {
    this.#isInSync = false
    return this.#forgetRemoved()
  }

  async #operator(): Promise<void> {
    const [random, { states }] = [this.#random, this.#judge]
    const { pools, listeners } = (await this.#stage.config()).document
    const members = pools.flatMap((pool) => pool.members.map((one) => ({ ...one, path: `${pool.name}/${one.name}` })))
    const hosts = listeners.flatMap(({ routes }) => routes.flatMap((route) => route.hosts ?? []))
    const options = [
      ...members
        .filter(({ address }) => [...applications['shop']!, ...applications['blog']!].includes(address))
        .flatMap(({ address, path }) => [drainOf('member', path, address), drainOf('server', address, address)]),
      ...['shop', 'blog']
        .filter((name) => hosts.includes(hostOf(name)))
        .flatMap((name) => [maintenanceOf(name), maintenanceOf(name)]),
      ban,
      ban,
      ban,
    ]
    const active = options.filter(({ name }) => states.has(name))
    const state = random.pick(active.length > 0 && random.chance(0.25) ? active : options)
    const { name, set, end, isUndone, asksToLose, member } = state
    const isSet = states.has(name)
    const [, noun, verb, object] = /^(\S+) (\S+) (.*)/.exec((isSet ? end : set).replace(' --yes', ''))!
    const title = `operator: ${noun} ${verb} (${object})`
    if (isSet) return void (await this.#judge.run(this.#command(title, end, { onDone: () => states.delete(name) })))
    this.#cleanUp.add(end.replaceAll('-new', ''))
    if (member !== undefined) this.#drainedMembers.add(member)
    await this.#judge.run(
      this.#command(title, set, { ...(asksToLose && { asksToLose }), onDone: () => states.set(name, isUndone) }),
    )
  }

  async #rollback(): Promise<void> {
    const revision = this.#random.pick(this.#revisions)
    const title = `operator: rollback (to before turn ${this.#revisions.indexOf(revision) + 1})`
    await this.#judge.run(this.#command(title, `config rollback ${revision} --yes`, { onDone: () => this.#drifted() }))
  }

  /** Takes a backup, or restores the one that it has taken. */
  async #restore(): Promise<void> {
    if (!this.#hasBackup) {
      rmSync(join(this.#stage.cluster.directory, 'saved.backup'), { force: true })
      await this.#stage.force(`backup saved.backup ${passphrase}`)
      this.#judge.transcript.push('backup')
      this.#hasBackup = true
      return
    }
    const option = this.#random.chance(0.5) ? ' --replace-certificates' : ''
    const line = `restore saved.backup ${passphrase} --yes${option}`
    await this.#judge.run(this.#command(`restore:${option || ' plain'}`, line, { onDone: () => this.#drifted() }))
  }

  #noteOutsiders(): void {
    for (const name of this.#uploads.outsiders) this.#judge.outsiders.add(name)
  }

  async #upload(): Promise<void> {
    const { step, repair } = await this.#uploads.next(this.#random)
    this.#noteOutsiders()
    if ((await this.#judge.run(step)) === 'refused' && this.#random.chance(0.6)) await this.#judge.run(await repair())
  }

  /** A server fails or starts. Its own clients may be lost. */
  async #server(): Promise<void> {
    const stage = this.#stage
    const application = this.#random.pick(['shop', 'shop', 'blog', 'blog', 'news'])
    const address = this.#random.pick(applications[application]!.slice(0, 2))
    const isUp = stage.isUp(address)
    await this.#judge.run({
      title: `server: ${isUp ? 'fails' : 'starts'} (${address})`,
      run: async () => (await (isUp ? stage.stopServer(address) : stage.startServer(address)), done),
      asksToLose: (visit) => isUp && visit.application === application,
    })
  }

  /** Something else happens between the review of a scheduled change and its time. */
  async #schedule(): Promise<void> {
    const [stage, judge, score] = [this.#stage, this.#judge, this.#score]
    const { repository, title } = edited(this.#repository, this.#random, /a member|rename|description|news|one port/)
    const commit = this.#commit(repository)
    const document = documentOf(repository)
    const applyAccepted = () => stage.haechi(this.#applyLine(document) + acceptAll)
    let dueMs = 0
    const add = (): Promise<Result> => {
      dueMs = Math.ceil((Date.now() + leadMs * slowness) / 1000) * 1000
      return stage.haechi(
        `schedule add -f ${this.#file(document)} --at ${new Date(dueMs).toISOString().slice(0, 19)}Z --yes`,
      )
    }
    const first = await add()
    // An earlier step has made the same edit.
    if (first.verdict === 'failed' && first.output.includes('it would change nothing')) return
    if (first.verdict !== 'done')
      return void (await judge.run({
        title: `schedule: ${title}`,
        run: async (accepts) => (accepts ? applyAccepted() : first),
        ...commit,
      }))
    judge.transcript.push(`schedule: ${title}: added`)
    const counts = [score.faults.length, score.falseRefusals.length] as const
    await (this.#random.chance(0.5) ? this.#server() : this.#operator())
    const isOvertaken = Date.now() >= dueMs
    const outcome = async (): Promise<Result> => {
      await sleep(Math.max(0, dueMs - Date.now()))
      return until('the schedule ends', async () => {
        const [one] = (await stage.cluster.api<ScheduleView[]>(stage.node, 'GET', '/config/schedules')).body
        if (one === undefined) return done
        if (one.refusal === '') return undefined
        await stage.force(`schedule cancel ${one.id}`)
        return { verdict: 'refused', output: one.refusal } as const
      })
    }
    await judge.run({
      title: `schedule is due: ${title}`,
      run: (accepts) => (accepts ? applyAccepted() : outcome()),
      ...commit,
    })
    if (!isOvertaken) return
    score.overtaken++
    slowness *= 1.5
    ;[score.faults.length, score.falseRefusals.length] = counts
  }
}

/** Grows on a busy machine, so that few schedules are overtaken. */
let slowness = 1

/** Something that an operator sets and ends by command. */
interface State extends Pick<Step, 'asksToLose'> {
  readonly name: string
  readonly set: string
  readonly end: string
  /** The address of the member that it belongs to. */
  readonly member?: string
  readonly isUndone: Judge['states'] extends Map<string, infer Check> ? Check : never
}

const drainOf = (noun: 'member' | 'server', object: string, address: string): State => ({
  name: `${noun} drain ${address}`,
  set: `${noun} drain ${object} --yes`,
  end: `${noun} enable ${object} --yes`,
  ...(noun === 'member' && { member: address }),
  isUndone: (_, outcome) => outcome.endsWith(` ${address}`),
})

const maintenanceOf = (application: string): State => ({
  name: `maintenance ${hostOf(application)}`,
  set: `site maintenance ${hostOf(application)} on --yes`,
  end: `site maintenance ${hostOf(application)} off --yes`,
  asksToLose: (visit) => hostFieldOf(visit) === hostOf(application),
  isUndone: (visit, outcome) => hostFieldOf(visit) === hostOf(application) && isServed(outcome),
})

const ban: State = {
  name: 'ban',
  set: `bans add ${addresses.suspect} --yes`,
  end: `bans lift ${addresses.suspect}`,
  asksToLose: ({ client }) => client === 'suspect',
  isUndone: ({ client }, outcome) => client === 'suspect' && isServed(outcome),
}
