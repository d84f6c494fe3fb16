/**
 * Leases by name. As a rule the leader's lease is *whole*: it is the right to everything, and nothing in here costs anything.
 * When the lease is *divided*, each node holds the names that it claims, by promises of a majority of the voters that it
 * renews by itself: no leader is needed for that, so one node's end touches nobody else's names. Pure; docs/internals/leases.md has the
 * argument why no name ever has two holders.
 *
 * A voter promises a name to one claimant at a time, for a minimum election timeout from the moment it hears the claim. The
 * claimant counts from the moment it *sent* it, and for the length of a lease, which is shorter by more than clocks drift (rule 2).
 * While the timing changes, that is the lease of the profile by which the voter promised, or the claimant's own if that is shorter.
 */
import { HeartbeatClock } from './lease.ts'
import { find } from './membership.ts'
import { majority, reachedByMajority } from './quorum.ts'
import { longestPromiseMs } from './timing.ts'
import type { Claim, ClaimMessage, ClaimReply, Membership, NodeId, Peer, Timing } from './types.ts'

/** A claim that was refused is repeated this often within a heartbeat, for so many milliseconds; then with the heartbeats. */
const repeats = 8
const eagerMs = 2000
/** Claims that say nothing but that everything was let go of. One would do if none got lost. */
const farewells = 3
/** Among the names that are being closed: all that the whole lease gave a right to. */
const everything = ''
const nothing: ReadonlyMap<string, NodeId> = new Map()

/** What the log and the elections say. */
export interface View {
  readonly term: number
  /** Empty when unknown. */
  readonly leader: NodeId
  /** By the newest entry of the log, committed or not. */
  readonly membership: Membership
  /** By the newest entry that is known to be committed: a claimant counts by these. */
  readonly committed: Membership
}

export interface ClaimsOptions {
  readonly self: NodeId
  /** May hold names: not a witness. */
  readonly mayHold: boolean
  readonly now: number
  /** Another one for each process, greater than 0. */
  readonly life: number
  readonly timing: () => Timing
  /** Nobody else has ever been a member: it has promised nothing but to itself. */
  readonly bootstrapNode: boolean
  /** Until when this node may hold alone what a majority supports until `supportedMs`, see `Raft.anchorNames`. Absent: never. */
  readonly anchorNames?: (supportedMs: number, now: number) => number
}

interface Wanted {
  /** The first claim that has it. */
  readonly since: number
  readonly wantedMs: number
  /** By voter: until when its promises support a lease, and the anchor that has to support it as well. */
  readonly support: Map<NodeId, { readonly untilMs: number; readonly anchor: NodeId | undefined }>
  /** Until when a majority supports it; and until when it is held, which for an anchor may be longer. */
  majorityMs: number
  untilMs: number
}

export class Claims {
  readonly #self: NodeId
  readonly #mayHold: boolean
  readonly #life: number
  readonly #timing: () => Timing
  readonly #anchorNames: ClaimsOptions['anchorNames']
  #view: View = {
    term: -1,
    leader: '',
    membership: { voters: [], learners: [] },
    committed: { voters: [], learners: [] },
  }

  // As a voter.
  /** To whom each name is promised, and until when. */
  readonly #promises = new Map<string, { readonly holder: NodeId; readonly untilMs: number; readonly voters: string }>()
  /** What `promised` says; undefined when that has changed. */
  #holders: ReadonlyMap<string, NodeId> | undefined
  /** The newest claim of each claimant, and the end of the last promise to it. */
  readonly #claimants = new Map<
    NodeId,
    { readonly life: number; readonly sequence: number; readonly untilMs: number }
  >()
  #voters = ''
  /** What this process, or the voters before the present ones, promised before is over from then on. */
  #settledMs: number
  /** What an earlier process of this node held is over from then on, a bootstrap node's too. */
  readonly #inheritedMs: number
  /** The leader of this term has said that it holds nothing but what it claims; else -1. */
  #dividedTerm = -1

  // As a claimant.
  readonly #clock = new HeartbeatClock()
  #divided = false
  #names: readonly string[] = []
  /** What is held is held by the whole lease, and not listed. */
  #covered = false
  readonly #wanted = new Map<string, Wanted>()
  /** Not wanted any more, but perhaps still answered for: given back once that is over. */
  readonly #closing = new Map<string, number>()
  /** Numbers what begins to be closed: it may be wanted again, and given up again, before the first time is over. */
  #closings = 0
  #committedVoters = ''
  /** The first claim that counts by the present voters. */
  #votersSince = 1
  #farewells = 0
  #dueMs = Infinity
  readonly #lives = new Map<NodeId, number>()
  #out: ClaimMessage[] = []

  // As the leader.
  /** The leader's lease is the right to everything, for this term or until it says otherwise. */
  #whole = false
  /** It has said in this term that it holds nothing but what it claims. */
  #said = false
  /** Not yet in this term: what voters said with their votes still holds. */
  #votesHold = true
  /** Voters that have promised nothing to anybody else, and will not before this leader says that the lease is divided. */
  #clear = new Set<NodeId>()
  #askedSince = 1

  constructor(options: ClaimsOptions) {
    this.#self = options.self
    this.#mayHold = options.mayHold
    this.#life = options.life
    this.#timing = options.timing
    this.#anchorNames = options.anchorNames
    this.#settledMs = options.bootstrapNode ? -Infinity : options.now + longestPromiseMs
    this.#inheritedMs = options.now + longestPromiseMs
  }

  // ---- what others decide -------------------------------------------------------------------------------------------

  /** To be told after every input to the core, before anything else is asked here. */
  follow(view: View, now: number): void {
    const before = this.#view
    if (
      view.term === before.term &&
      view.leader === before.leader &&
      view.membership === before.membership &&
      view.committed === before.committed
    )
      return
    this.#view = view
    if (view.term !== before.term) {
      this.#whole = false
      this.#said = false
      this.#votesHold = true
      this.#clear = new Set()
      this.#askedSince = this.#clock.sequence + 1
    }
    // Also one that steps down within its term: else what it claims later would seem to be covered, and be free before it is closed.
    if (!this.#leads) this.#whole = false
    const voters = namesOf(view.membership.voters)
    if (voters !== this.#voters) {
      // (Not at the first look: the constructor has seen to that.)
      const promiseMs = this.#claimants.size > 0 ? longestPromiseMs : this.#timing().minElectionMs
      if (this.#voters !== '') this.#settledMs = Math.max(this.#settledMs, now + promiseMs)
      this.#voters = voters
    }
    const committed = namesOf(view.committed.voters)
    if (committed !== this.#committedVoters) {
      this.#committedVoters = committed
      this.#votersSince = this.#clock.sequence + 1
      for (const { support } of this.#wanted.values()) support.clear()
    }
    this.#reconcile(now)
    if (this.#leads || before.leader === this.#self) this.#dueMs = now
  }

  /**
   * What this node is to hold: `names` if the lease is divided, else everything as long as it leads; `names` is all that there
   * is, then, and only claimed for as long as others still hold some of it.
   */
  hold(divided: boolean, names: readonly string[], now: number): void {
    this.#divided = divided
    this.#names = names
    this.#reconcile(now)
  }

  /** Ends all claims, once nothing is answered for any more. */
  leave(now: number): void {
    this.hold(this.#divided, [], now)
  }

  get #leads(): boolean {
    return this.#view.leader === this.#self
  }

  #reconcile(now: number): void {
    const covered = this.#whole && !this.#divided
    if (covered) this.#closing.delete(everything)
    else if (this.#covered && this.#whole) this.#close(everything)
    this.#covered = covered
    const names = this.#mayHold && (this.#divided || (this.#leads && !covered)) ? this.#names : []
    const listed = new Set(names)
    for (const name of this.#wanted.keys()) {
      if (listed.has(name)) this.#closing.delete(name)
      else if (!covered) this.#close(name)
      else {
        this.#closing.delete(name)
        this.#forget(name)
      }
    }
    for (const name of listed) {
      if (this.#wanted.has(name)) continue
      this.#wanted.set(name, {
        since: this.#clock.sequence + 1,
        wantedMs: now,
        support: new Map(),
        majorityMs: -Infinity,
        untilMs: -Infinity,
      })
      this.#dueMs = now
    }
    if (this.#isSpeaking && this.#dueMs === Infinity) this.#dueMs = now
  }

  #close(name: string): void {
    if (!this.#closing.has(name)) this.#closing.set(name, ++this.#closings)
  }

  #forget(name: string): void {
    this.#wanted.delete(name)
    if (this.#wanted.size === 0) this.#farewells = farewells
    this.#dueMs = -Infinity
  }

  /** Names that are still claimed, but not to be answered for any more: say `closed` when nobody does. */
  get closing(): ReadonlyMap<string, number> {
    return this.#closing
  }

  /** Nothing here answers any more for these, as `closing` had them; what was wanted again meanwhile stays. */
  closed(closings: Iterable<readonly [name: string, which: number]>): void {
    for (const [name, which] of closings) {
      if (this.#closing.get(name) !== which) continue
      this.#closing.delete(name)
      if (name !== everything) this.#forget(name)
    }
  }

  // ---- what is held -------------------------------------------------------------------------------------------------

  /** The leader's lease is the right to everything. */
  get isWhole(): boolean {
    return this.#whole
  }

  /** Whether it could be: a majority has promised nothing to others. */
  #mayBeWhole(now: number): boolean {
    if (!this.#leads || !this.#mayHold || this.#said || !this.#isClear(this.#self, now)) return false
    const { voters } = this.#view.membership
    let clear = 0
    for (const { id } of voters) if (id === this.#self || this.#clear.has(id)) clear += 1
    return clear >= majority(voters.length)
  }

  /** What lags behind the rest for half a lease counts as lost: all that is held ends at one instant, and must not end early for it. */
  #lateMs(): number {
    let newestMs = -Infinity
    for (const { untilMs } of this.#wanted.values()) if (untilMs > newestMs) newestMs = untilMs
    return newestMs - this.#timing().leaseMs / 2
  }

  /**
   * What this node holds now: undefined for everything, as long as the leader's lease lasts; else the names, and until when.
   * `wholeUntilMs`: the end of the leader's lease, if this node has one.
   */
  held(wholeUntilMs: number, now: number): ReadonlyMap<string, number> | undefined {
    const whole = wholeUntilMs > now && (this.#whole || this.#mayBeWhole(now))
    if (whole && !this.#whole) {
      // Not before there is such a lease: it takes the place of what is claimed.
      this.#whole = true
      this.#reconcile(now)
    }
    if (whole && !this.#divided) return undefined
    const held = new Map<string, number>()
    const lateMs = this.#lateMs()
    for (const [name, { untilMs }] of this.#wanted) {
      const until = whole ? Math.max(untilMs, wholeUntilMs) : untilMs
      if (until > now && !this.#closing.has(name) && until >= lateMs) held.set(name, until)
    }
    return held
  }

  /** To whom names are promised, as this voter knows since the last `tick`. The same object as long as that is the same. */
  promised(): ReadonlyMap<string, NodeId> {
    this.#holders ??=
      this.#promises.size === 0 ? nothing : new Map([...this.#promises].map(([name, { holder }]) => [name, holder]))
    return this.#holders
  }

  #release(name: string): void {
    this.#promises.delete(name)
    this.#holders = undefined
  }

  // ---- time and messages --------------------------------------------------------------------------------------------

  /** The instant at which `tick` must be called: something is to be said, or a promise ends and the leader should know. */
  nextDeadline(): number {
    let dueMs = this.#isSpeaking ? this.#dueMs : Infinity
    if (this.#leads) for (const { untilMs } of this.#promises.values()) dueMs = Math.min(dueMs, untilMs)
    return dueMs
  }

  /** Whether there is anything to say. Not as long as the lease is whole. */
  get #isSpeaking(): boolean {
    if (this.#wanted.size > 0 || this.#farewells > 0) return true
    return this.#leads && (this.#divided || !this.#whole)
  }

  /** The lease of this node, if it leads, is the right to nothing but what it claims: always so with a witness, which never has a whole one. */
  get #isDivided(): boolean {
    return !this.#whole && (this.#divided || !this.#mayHold)
  }

  /** What is to be sent. All of it may get lost. */
  take(): readonly ClaimMessage[] {
    const out = this.#out
    if (out.length > 0) this.#out = []
    return out
  }

  tick(now: number): void {
    for (const [name, { untilMs }] of this.#promises) if (untilMs <= now) this.#release(name)
    if (!this.#isSpeaking || now < this.#dueMs) return
    const { heartbeatMs } = this.#timing()
    // Where nobody else was promised anything there is nothing to ask.
    if (this.#wanted.size === 0 && this.#farewells === 0 && !this.#divided && this.#mayBeWhole(now)) {
      this.#dueMs = now + heartbeatMs
      return
    }
    this.#beat(now)
    const eager = [...this.#wanted.values()].some(({ untilMs, wantedMs }) => untilMs <= now && now - wantedMs < eagerMs)
    this.#dueMs = now + (eager ? heartbeatMs / repeats : heartbeatMs)
  }

  #beat(now: number): void {
    if (this.#wanted.size === 0 && this.#farewells > 0) this.#farewells -= 1
    if (this.#leads && this.#whole && this.#divided) this.#considerDividing(now)
    const asks = this.#leads && this.#mayHold && !this.#divided && !this.#whole
    if (asks && this.#said) {
      this.#said = false
      this.#clear = new Set()
      this.#askedSince = this.#clock.sequence + 1
    }
    if (this.#leads && this.#isDivided) {
      this.#said = true
      this.#votesHold = false
    }
    const held = [...this.#wanted].flatMap(([name, { untilMs }]) => (untilMs > now ? [name] : []))
    const claim = {
      type: 'claim',
      from: this.#self,
      term: Math.max(this.#view.term, 0),
      life: this.#life,
      sequence: this.#clock.sent(now),
      lease: asks ? 'whole' : this.#leads && this.#said ? 'divided' : '',
      voters: this.#committedVoters,
      names: [...new Set([...held, ...this.#wanted.keys()])],
      held: held.length,
    } as const
    for (const { id } of this.#view.membership.voters) {
      if (id === this.#self) this.#onReply(this.#judge({ ...claim, to: id, voter: this.#life }, now)!, now)
      else this.#out.push({ ...claim, to: id, voter: this.#lives.get(id) ?? 0 })
    }
    if (this.#view.membership.anchor === this.#self) this.#holdAsAnchor(now)
  }

  /** Every other claimant needs the anchor's promise, so what the anchor has promised to itself is free. */
  #holdAsAnchor(now: number): void {
    const ownMs = ({ support }: Wanted): number => support.get(this.#self)?.untilMs ?? -Infinity
    const promised = [...this.#wanted.values()].filter((wanted) => ownMs(wanted) > now)
    if (promised.length === 0) return
    const untilMs = this.#anchorNames?.(Math.min(...promised.map(({ majorityMs }) => majorityMs)), now) ?? -Infinity
    for (const wanted of promised) wanted.untilMs = Math.max(wanted.untilMs, Math.min(untilMs, ownMs(wanted)))
  }

  /**
   * What this node goes on holding it must hold by promises first, so that nothing is let go of between; and nothing else may be
   * answered for any more.
   */
  #considerDividing(now: number): void {
    if (this.#closing.has(everything)) return
    for (const [name, { untilMs }] of this.#wanted) if (untilMs <= now && !this.#closing.has(name)) return
    this.#whole = false
  }

  step(message: ClaimMessage, now: number): void {
    if (message.type === 'claim-reply') return this.#onReply(message, now)
    const reply = this.#judge(message, now)
    if (reply !== undefined) this.#out.push(reply)
  }

  // ---- a voter ------------------------------------------------------------------------------------------------------

  /** Whether all that this voter may have forgotten is over, or was promised to `to`. */
  #isSettled(to: NodeId, now: number): boolean {
    return now >= this.#settledMs && (to === this.#self || now >= this.#inheritedMs)
  }

  /** Whether this voter has promised nothing to anybody but `to`. What it said before it was started it does not know. */
  #isClear(to: NodeId, now: number): boolean {
    if (!this.#isSettled(to, now)) return false
    for (const { holder, untilMs } of this.#promises.values()) if (untilMs > now && holder !== to) return false
    return true
  }

  /** To be said with every vote for `to`. */
  hasPromised(to: NodeId, now: number): boolean {
    return !this.#isClear(to, now)
  }

  /** A voter has given this node its vote in `term`. */
  voted(from: NodeId, term: number, hasPromised: boolean): void {
    if (term === this.#view.term && !hasPromised && this.#votesHold) this.#clear.add(from)
  }

  /** Undefined for a claim that is older than what is known. */
  #judge(claim: Claim, now: number): ClaimReply | undefined {
    const { from, names } = claim
    // Not yet a member, or by an entry that a crash may take with it: a bootstrap node would not know after its start that there could be promises to others.
    if (
      from !== this.#self &&
      (find(this.#view.membership, from) === undefined || find(this.#view.committed, from) === undefined)
    )
      return undefined
    const known = this.#claimants.get(from)
    // Of two processes of one name the one counts that was promised something, until that is over.
    if (known !== undefined && (known.life === claim.life ? claim.sequence <= known.sequence : now < known.untilMs))
      return undefined
    this.#hearLeader(claim)
    const wanted = new Set(names)
    for (const [name, { holder, untilMs }] of this.#promises) {
      if (untilMs <= now || (holder === from && !wanted.has(name))) this.#release(name)
    }
    const { minElectionMs, leaseMs } = this.#timing()
    const untilMs = now + minElectionMs
    const mayBegin = this.#mayBegin(claim, now)
    // With fewer voters the promises of a few may be those of a majority, which they must not become beside a whole lease.
    // And beside the promises of others to another claimant, if this one does not hold the name by now.
    const carried = this.#isDividedFor(claim) ? new Set(names.slice(0, claim.held ?? 0)) : nothing
    const refused: string[] = []
    for (const name of wanted) {
      const promise = this.#promises.get(name)
      const isKept =
        promise === undefined
          ? mayBegin
          : promise.holder === from &&
            claim.voters === this.#voters &&
            (promise.voters === claim.voters || carried.has(name))
      if (isKept && promise === undefined) this.#holders = undefined
      // What was promised before holds as well, be the timing a shorter one by now: the claimant may not have heard of that.
      if (isKept)
        this.#promises.set(name, {
          holder: from,
          untilMs: Math.max(untilMs, promise?.untilMs ?? -Infinity),
          voters: this.#voters,
        })
      else refused.push(name)
    }
    const hasKept = refused.length < wanted.size
    this.#claimants.set(from, {
      life: claim.life,
      sequence: claim.sequence,
      untilMs: Math.max(hasKept ? untilMs : -Infinity, known?.untilMs ?? -Infinity),
    })
    const { anchor } = this.#view.membership
    return {
      type: 'claim-reply',
      from: this.#self,
      to: from,
      term: Math.max(this.#view.term, 0),
      life: claim.life,
      sequence: claim.sequence,
      voter: this.#life,
      leaseMs,
      clear: this.#dividedTerm !== this.#view.term && this.#isClear(from, now),
      refused,
      ...(anchor === undefined ? {} : { anchor }),
    }
  }

  /** What the leader of this term says of its lease. One that was sent to an earlier life of this voter says nothing any more. */
  #hearLeader({ from, term, lease, voter }: Claim): void {
    if (from !== this.#view.leader || term !== this.#view.term || voter !== this.#life) return
    if (lease === 'divided') this.#dividedTerm = term
    else if (lease === 'whole') this.#dividedTerm = -1
  }

  /**
   * A name that nobody holds goes to a new holder only if no leader can hold it by a whole lease: none but the claimant itself.
   * And not while earlier voters may have promised it.
   */
  #mayBegin(claim: Claim, now: number): boolean {
    return this.#isSettled(claim.from, now) && claim.voters === this.#voters && this.#isDividedFor(claim)
  }

  #isDividedFor({ from, term }: Claim): boolean {
    const { leader, term: current } = this.#view
    return this.#dividedTerm === current || (from === leader && term === current)
  }

  // ---- a claimant ---------------------------------------------------------------------------------------------------

  #onReply(reply: ClaimReply, now: number): void {
    const sentMs = this.#clock.sentAt(reply.sequence)
    if (reply.life !== this.#life || sentMs === undefined) return
    const { from } = reply
    if (this.#lives.get(from) !== reply.voter) {
      this.#lives.set(from, reply.voter)
      // It does not know yet what this leader says.
      if (this.#leads && from !== this.#self) this.#dueMs = now
    }
    if (reply.clear && reply.sequence >= this.#askedSince && reply.term === this.#view.term && !this.#said)
      this.#clear.add(from)
    if (reply.sequence < this.#votersSince) return
    const refused = new Set(reply.refused)
    const supportedUntilMs = sentMs + Math.min(reply.leaseMs, this.#timing().leaseMs)
    for (const [name, wanted] of this.#wanted) {
      if (reply.sequence < wanted.since || refused.has(name)) continue
      const { support } = wanted
      const untilOf = (id: NodeId): number => support.get(id)?.untilMs ?? -Infinity
      if (supportedUntilMs > untilOf(from)) support.set(from, { untilMs: supportedUntilMs, anchor: reply.anchor })
      const countedMs = (id: NodeId): number => Math.min(untilOf(id), untilOf(support.get(id)?.anchor ?? id))
      wanted.majorityMs = Math.max(wanted.majorityMs, reachedByMajority(this.#view.committed.voters, countedMs))
      wanted.untilMs = Math.max(wanted.untilMs, wanted.majorityMs)
    }
  }
}

/** The same for the same voters. Two machines that had one name one after the other are two. */
function namesOf(voters: readonly Peer[]): string {
  return voters
    .map(({ id, fingerprint = '' }) => `${id}${fingerprint.slice(0, 8)}`)
    .sort()
    .join(' ')
}
