/**
 * Per-resource leases. Normally the leader's lease is *whole*: it covers all resources, and this module is idle. When
 * it is *divided*, each node requests leases (sends a *claim*) on resources (*names*), such as VIPs, and holds those
 * that a majority of voters has granted (*promised*) to it. Renewal needs no leader, so one node's failure does not
 * affect the others' leases. Pure. docs/internals/leases.md shows why a resource never has two holders.
 *
 * A voter grants a resource to one node at a time, for a minimum election timeout from *receiving* the request. The
 * node holds it for one lease time from *sending* the request, which is shorter by more than the clock drift (safety
 * rule 2). During a timing change, the node uses the shorter of the voter's lease time and its own.
 */
import { HeartbeatClock } from './lease.ts'
import { anchorOf, find } from './membership.ts'
import { majority, reachedByMajority } from './quorum.ts'
import { longestPromiseMs } from './timing.ts'
import type { Claim, ClaimMessage, ClaimReply, Membership, NodeId, Peer, Timing } from './types.ts'
import { sameItems, WantedNames, type Cohort } from './wanted-names.ts'

/** A lease not yet granted is requested this often per heartbeat during `fastRetryMs`, then once per heartbeat. */
const retriesPerHeartbeat = 8
/** A refused request costs time for each name, so one with more names than this is repeated less often. */
const namesPerRetry = 256
const fastRetryMs = 2000
/** Number of empty lease requests sent to release the last resource. Several, because datagrams can be lost. */
const releaseClaims = 3
/** Key in `#closing` that stands for all resources, used when the leader gives up its cluster-wide lease. */
const everything = ''
const nothing: ReadonlyMap<string, NodeId> = new Map()

/** The Raft state on which per-resource leases depend. */
export interface View {
  readonly term: number
  /** The current leader's id; empty string when unknown. */
  readonly leader: NodeId
  /** The newest membership in the log, committed or not. */
  readonly membership: Membership
  /** The newest committed membership. A per-resource lease needs a majority of these voters. */
  readonly committed: Membership
}

export interface ClaimsOptions {
  readonly self: NodeId
  /** Whether this member may hold leases. False on a witness, which only votes. */
  readonly mayHold: boolean
  readonly now: number
  /** A random number above 0 that distinguishes this process from earlier processes of the same node. */
  readonly life: number
  readonly timing: () => Timing
  /** True if the cluster has never had another member, so this node cannot have granted a lease to another node. */
  readonly bootstrapNode: boolean
  /** Extends per-resource leases beyond `supportedMs`, when the majority's grants end. Returns the new expiry. */
  readonly renewNamesAsAnchor?: (supportedMs: number, now: number) => number
}

/** A voter's promise. The resources that one request obtained share it, so that they are renewed together. */
interface Grant {
  readonly holder: NodeId
  untilMs: number
  /** The voter set at the time (`votersKey`). */
  readonly voters: string
}

/** Resources that a node leases, and when the first of these leases ends. A mere renewal keeps the same set object. */
interface HeldNames {
  readonly names: ReadonlySet<string>
  readonly untilMs: number
}

export class Claims {
  readonly #self: NodeId
  readonly #mayHold: boolean
  readonly #life: number
  readonly #timing: () => Timing
  readonly #renewNamesAsAnchor: ClaimsOptions['renewNamesAsAnchor']
  #view: View = {
    term: -1,
    leader: '',
    membership: { voters: [], learners: [] },
    committed: { voters: [], learners: [] },
  }

  // State as a voter.
  /** The leases that this voter granted, by resource. */
  readonly #promises = new Map<string, Grant>()
  /** The distinct values of `#promises`. */
  #grants: readonly Grant[] = []
  /** Per requesting node: its last list of resources, if a single grant covers exactly these. */
  readonly #renewable = new Map<NodeId, { readonly names: readonly string[]; readonly grant: Grant }>()
  /** Cached result of `promised()`; undefined when it must be rebuilt. */
  #holders: ReadonlyMap<string, NodeId> | undefined
  /** Per requesting node: the process id and number of its newest request, and when the last grant to it expires. */
  readonly #claimants = new Map<
    NodeId,
    { readonly life: number; readonly sequence: number; readonly untilMs: number }
  >()
  #voters = ''
  /** When all lease grants made before the last restart, or under the previous set of voters, have expired. */
  #oldPromisesEndMs: number
  /** When all leases that this node held before its last restart have expired. Applies to a one-node cluster too. */
  readonly #oldLeasesEndMs: number
  /** The term whose leader has announced that it holds only per-resource leases, or -1. */
  #dividedTerm = -1

  // State as a node that requests leases.
  readonly #clock = new HeartbeatClock()
  #divided = false
  #names: readonly string[] = []
  /** True while this node holds and wants to keep the lease on all resources, so it need not request each one. */
  #covered = false
  readonly #wanted = new WantedNames()
  /** Resources that this node is giving up but may still serve. Their leases are renewed until `closed` is called. */
  readonly #closing = new Map<string, number>()
  /** Numbers the entries of `#closing`: a resource can be dropped a second time before its first release completes. */
  #closings = 0
  #committedVoters = ''
  /** Sequence number of the first lease request under the current voters. Replies to earlier ones are ignored. */
  #votersSince = 1
  #releaseClaimsLeft = 0
  #dueMs = Infinity
  readonly #lives = new Map<NodeId, number>()
  #out: ClaimMessage[] = []

  // State as the leader.
  /** True while this leader's lease covers all resources: until it steps down or switches to per-resource leases. */
  #whole = false
  /** True once this leader has told the voters, in this term, that it holds only per-resource leases. */
  #declaredDivided = false
  /** Whether the votes' `hasPromised` flags still hold. Voters may grant new leases once `#declaredDivided` is set. */
  #voteFlagsValid = true
  /** Voters that have granted no lease to another node, and will not until this leader allows per-resource leases. */
  #clear = new Set<NodeId>()
  #askedSince = 1

  constructor(options: ClaimsOptions) {
    this.#self = options.self
    this.#mayHold = options.mayHold
    this.#life = options.life
    this.#timing = options.timing
    this.#renewNamesAsAnchor = options.renewNamesAsAnchor
    this.#oldPromisesEndMs = options.bootstrapNode ? -Infinity : options.now + longestPromiseMs
    this.#oldLeasesEndMs = options.now + longestPromiseMs
  }

  // ---- inputs from the driver

  /** Updates the Raft state. Call after every input to the core, before any other method. */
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
      this.#declaredDivided = false
      this.#voteFlagsValid = true
      this.#clear = new Set()
      this.#askedSince = this.#clock.sequence + 1
    }
    // A leader can also step down within its term. If `#whole` stayed set, resources that it leases later would count
    // as covered by its old leader lease, and would be released while it still serves them.
    if (!this.#leads) this.#whole = false
    const voters = votersKey(view.membership.voters)
    if (voters !== this.#voters) {
      // Grants made under the old voters must expire first. The constructor has set that wait for the first call.
      const promiseMs = this.#claimants.size > 0 ? longestPromiseMs : this.#timing().minElectionMs
      if (this.#voters !== '') this.#oldPromisesEndMs = Math.max(this.#oldPromisesEndMs, now + promiseMs)
      this.#voters = voters
    }
    const committed = votersKey(view.committed.voters)
    if (committed !== this.#committedVoters) {
      this.#committedVoters = committed
      this.#votersSince = this.#clock.sequence + 1
      for (const { support } of this.#wanted.cohorts()) support.clear()
    }
    this.#reconcile(now)
    if (this.#leads || before.leader === this.#self) this.#dueMs = now
  }

  /**
   * Sets which resources this node should lease. With `divided`, it requests each of `names`. Otherwise it wants one
   * lease on all resources while it leads, and requests `names`, which must list them all, only until it has that
   * lease.
   */
  hold(divided: boolean, names: readonly string[], now: number): void {
    this.#divided = divided
    this.#names = names
    this.#reconcile(now)
  }

  /** Gives up all per-resource leases. Each is still renewed until the driver calls `closed` for it. */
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
    for (const name of this.#wanted.names()) {
      if (listed.has(name)) this.#closing.delete(name)
      else if (!covered) this.#close(name)
      else {
        this.#closing.delete(name)
        this.#forget(name)
      }
    }
    if (this.#wanted.add(names, this.#clock.sequence + 1, now)) this.#dueMs = now
    if (this.#hasClaimsToSend && this.#dueMs === Infinity) this.#dueMs = now
  }

  #close(name: string): void {
    if (!this.#closing.has(name)) this.#closing.set(name, ++this.#closings)
  }

  #forget(name: string): void {
    this.#wanted.delete(name)
    if (this.#wanted.size === 0) this.#releaseClaimsLeft = releaseClaims
    this.#dueMs = -Infinity
  }

  /** Resources that this node still leases but must stop serving. Call `closed` once it has stopped. */
  get closing(): ReadonlyMap<string, number> {
    return this.#closing
  }

  /** Releases the leases on these entries of `closing`, unless `hold` has asked for them again meanwhile. */
  closed(closings: Iterable<readonly [name: string, which: number]>): void {
    for (const [name, which] of closings) {
      if (this.#closing.get(name) !== which) continue
      this.#closing.delete(name)
      if (name !== everything) this.#forget(name)
    }
  }

  // ---- held names

  get isWhole(): boolean {
    return this.#whole
  }

  /** Whether this leader may lease all resources: true if a majority of voters has granted none to other nodes. */
  #mayBeWhole(now: number): boolean {
    if (!this.#leads || !this.#mayHold || this.#declaredDivided || !this.#isClear(this.#self, now)) return false
    const { voters } = this.#view.membership
    let clear = 0
    for (const { id } of voters) if (id === this.#self || this.#clear.has(id)) clear += 1
    return clear >= majority(voters.length)
  }

  /**
   * A per-resource lease that ends before this time (half a lease before the newest one) counts as lost. The driver
   * publishes only the earliest expiry time, so one lagging lease would otherwise cut all others short.
   */
  #cutoffMs(): number {
    let newestMs = -Infinity
    for (const { untilMs } of this.#wanted.cohorts()) if (untilMs > newestMs) newestMs = untilMs
    return newestMs - this.#timing().leaseMs / 2
  }

  /**
   * The resources that this node leases now; undefined if one lease covers them all.
   * `wholeUntilMs` is the end of this node's leader lease, if it has one.
   */
  held(wholeUntilMs: number, now: number): HeldNames | undefined {
    const whole = wholeUntilMs > now && (this.#whole || this.#mayBeWhole(now))
    if (whole && !this.#whole) {
      // Stop requesting per-resource leases only now, when a valid leader lease can replace them.
      this.#whole = true
      this.#reconcile(now)
    }
    if (whole && !this.#divided) return undefined
    const cutoffMs = this.#cutoffMs()
    const endOf = ({ untilMs }: Cohort): number => (whole ? Math.max(untilMs, wholeUntilMs) : untilMs)
    const held = this.#wanted.except(this.#closing.keys()).filter((one) => endOf(one) > now && endOf(one) >= cutoffMs)
    return { names: this.#wanted.setOf(held), untilMs: Math.min(...held.map(endOf)) }
  }

  /** The node to which this voter has granted each resource. Returns the same object until a grant changes. */
  promised(): ReadonlyMap<string, NodeId> {
    this.#holders ??=
      this.#promises.size === 0 ? nothing : new Map([...this.#promises].map(([name, { holder }]) => [name, holder]))
    return this.#holders
  }

  #release(name: string): void {
    this.#promises.delete(name)
    this.#holders = undefined
  }

  #releaseExpired(now: number): void {
    if (this.#grants.every(({ untilMs }) => untilMs > now)) return
    for (const [name, { untilMs }] of this.#promises) if (untilMs <= now) this.#release(name)
    this.#grants = this.#grants.filter(({ untilMs }) => untilMs > now)
  }

  // ---- time and messages --------------------------------------------------------------------------------------------

  /** When `tick` must next be called: a lease request is due or, on the leader, one of its grants expires. */
  nextDeadline(): number {
    let dueMs = this.#hasClaimsToSend ? this.#dueMs : Infinity
    if (this.#leads) for (const { untilMs } of this.#grants) dueMs = Math.min(dueMs, untilMs)
    return dueMs
  }

  get #hasClaimsToSend(): boolean {
    if (this.#wanted.size > 0 || this.#releaseClaimsLeft > 0) return true
    return this.#leads && (this.#divided || !this.#whole)
  }

  /** Whether this node, as leader, holds only per-resource leases. Always true on a witness, which holds none. */
  get #isDivided(): boolean {
    return !this.#whole && (this.#divided || !this.#mayHold)
  }

  /** Takes the messages to send. Any of them may be lost. */
  take(): readonly ClaimMessage[] {
    const out = this.#out
    if (out.length > 0) this.#out = []
    return out
  }

  tick(now: number): void {
    this.#releaseExpired(now)
    if (!this.#hasClaimsToSend || now < this.#dueMs) return
    const { heartbeatMs } = this.#timing()
    // The leader need not ask the voters if it already knows that a majority has granted no lease to another node.
    if (this.#wanted.size === 0 && this.#releaseClaimsLeft === 0 && !this.#divided && this.#mayBeWhole(now)) {
      this.#dueMs = now + heartbeatMs
      return
    }
    this.#sendClaims(now)
    const retriesFast = this.#wanted
      .cohorts()
      .some(({ untilMs, wantedMs }) => untilMs <= now && now - wantedMs < fastRetryMs)
    const retries = Math.max(1, retriesPerHeartbeat / Math.ceil(this.#wanted.size / namesPerRetry))
    this.#dueMs = now + (retriesFast ? heartbeatMs / retries : heartbeatMs)
  }

  #sendClaims(now: number): void {
    if (this.#wanted.size === 0 && this.#releaseClaimsLeft > 0) this.#releaseClaimsLeft -= 1
    if (this.#leads && this.#whole && this.#divided) this.#considerDividing(now)
    const asksForWhole = this.#leads && this.#mayHold && !this.#divided && !this.#whole
    if (asksForWhole && this.#declaredDivided) {
      this.#declaredDivided = false
      this.#clear = new Set()
      this.#askedSince = this.#clock.sequence + 1
    }
    if (this.#leads && this.#isDivided) {
      this.#declaredDivided = true
      this.#voteFlagsValid = false
    }
    this.#wanted.merge(now)
    const { held = [], others = [] } = Object.groupBy(this.#wanted.cohorts(), ({ untilMs }) =>
      untilMs > now ? 'held' : 'others',
    )
    const claim = {
      type: 'claim',
      from: this.#self,
      term: Math.max(this.#view.term, 0),
      life: this.#life,
      sequence: this.#clock.sent(now),
      lease: asksForWhole ? 'whole' : this.#leads && this.#declaredDivided ? 'divided' : '',
      voters: this.#committedVoters,
      names: this.#wanted.list([...held, ...others]),
      held: held.reduce((count, { names }) => count + names.size, 0),
    } as const
    for (const { id } of this.#view.membership.voters) {
      if (id === this.#self) this.#onReply(this.#onClaim({ ...claim, to: id, voter: this.#life }, now)!, now)
      else this.#out.push({ ...claim, to: id, voter: this.#lives.get(id) ?? 0 })
    }
    if (anchorOf(this.#view.membership) === this.#self) this.#holdAsAnchor(now)
  }

  /** Renews leases without a majority. Safe because this node is the anchor, whose grant any other holder needs. */
  #holdAsAnchor(now: number): void {
    const ownMs = ({ support }: Cohort): number => support.get(this.#self)?.untilMs ?? -Infinity
    const promised = this.#wanted.cohorts().filter((wanted) => ownMs(wanted) > now)
    if (promised.length === 0) return
    const untilMs =
      this.#renewNamesAsAnchor?.(Math.min(...promised.map(({ majorityMs }) => majorityMs)), now) ?? -Infinity
    for (const wanted of promised) wanted.untilMs = Math.max(wanted.untilMs, Math.min(untilMs, ownMs(wanted)))
  }

  /**
   * Switches from one lease on all resources to per-resource leases. It waits until the voters have granted every
   * resource that this node keeps, so that service has no gap, and until this node has stopped serving the others.
   */
  #considerDividing(now: number): void {
    // A resource that is being given up may have no grant of its own, so only the whole lease protects it.
    if (this.#closing.size > 0) return
    if (this.#wanted.cohorts().some(({ untilMs }) => untilMs <= now)) return
    this.#whole = false
  }

  step(message: ClaimMessage, now: number): void {
    if (message.type === 'claim-reply') return this.#onReply(message, now)
    const reply = this.#onClaim(message, now)
    if (reply !== undefined) this.#out.push(reply)
  }

  // ---- voter

  /** Whether every lease grant that this voter may have forgotten in a restart has expired, or was made to `to`. */
  #oldPromisesEnded(to: NodeId, now: number): boolean {
    return now >= this.#oldPromisesEndMs && (to === this.#self || now >= this.#oldLeasesEndMs)
  }

  /** Whether this voter is sure that only `to` holds lease grants from it. False for a while after a restart. */
  #isClear(to: NodeId, now: number): boolean {
    if (!this.#oldPromisesEnded(to, now)) return false
    for (const { holder, untilMs } of this.#grants) if (untilMs > now && holder !== to) return false
    return true
  }

  /** Whether this voter may have granted a lease to a node other than `to`. Sent with every vote for `to`. */
  hasPromised(to: NodeId, now: number): boolean {
    return !this.#isClear(to, now)
  }

  /** Records a vote for this node. To lease all resources, it needs a majority with no grants to other nodes. */
  voted(from: NodeId, term: number, hasPromised: boolean): void {
    if (term === this.#view.term && !hasPromised && this.#voteFlagsValid) this.#clear.add(from)
  }

  /** Grants the requested leases where possible. Returns undefined for a stale request or one from a non-member. */
  #onClaim(claim: Claim, now: number): ClaimReply | undefined {
    const { from, names } = claim
    // Ignore a node's requests until its admission has committed. A crash could lose an uncommitted entry, and the
    // cluster's first node would then restart as the only member, unaware of the leases that it granted.
    if (
      from !== this.#self &&
      (find(this.#view.membership, from) === undefined || find(this.#view.committed, from) === undefined)
    )
      return undefined
    const known = this.#claimants.get(from)
    // Ignore reordered requests, and those from a restarted node until the grants to its earlier process expire.
    if (known !== undefined && (known.life === claim.life ? claim.sequence <= known.sequence : now < known.untilMs))
      return undefined
    this.#recordLeaseMode(claim)
    this.#releaseExpired(now)
    const { minElectionMs, leaseMs } = this.#timing()
    const untilMs = now + minElectionMs
    const refused = this.#renewGrant(claim, untilMs, now) ? [] : this.#grantEach(claim, untilMs, now)
    const promisedAny = refused.length < names.length
    this.#claimants.set(from, {
      life: claim.life,
      sequence: claim.sequence,
      untilMs: Math.max(promisedAny ? untilMs : -Infinity, known?.untilMs ?? -Infinity),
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

  /** Does what `grantEach` would do for a repeat of a request that was granted in full. False for any other request. */
  #renewGrant({ from, names, voters }: Claim, untilMs: number, now: number): boolean {
    const last = this.#renewable.get(from)
    if (last === undefined || last.grant.untilMs <= now || !sameItems(last.names, names)) return false
    if (voters !== this.#voters || voters !== last.grant.voters) return false
    last.grant.untilMs = Math.max(last.grant.untilMs, untilMs)
    return true
  }

  /** Grants the requested resources where possible, and releases the sender's others. Returns the refused ones. */
  #grantEach(claim: Claim, untilMs: number, now: number): string[] {
    const { from, names } = claim
    const wanted = new Set(names)
    for (const [name, { holder }] of this.#promises) if (holder === from && !wanted.has(name)) this.#release(name)
    const grant: Grant = { holder: from, untilMs, voters: this.#voters }
    const mayPromiseFreeName = this.#mayPromiseFreeName(claim, now)
    // A grant made under another set of voters is renewed only in per-resource mode, and only if the requester still
    // holds that lease. Otherwise a few old grants could form a majority of a smaller membership, while the leader or
    // another node holds a lease on the same resource.
    const carried = this.#isDividedFor(claim) ? new Set(names.slice(0, claim.held ?? 0)) : nothing
    const refused: string[] = []
    for (const name of wanted) {
      const promise = this.#promises.get(name)
      const isPromised =
        promise === undefined
          ? mayPromiseFreeName
          : promise.holder === from &&
            claim.voters === this.#voters &&
            (promise.voters === claim.voters || carried.has(name))
      if (isPromised && promise === undefined) this.#holders = undefined
      // Never shorten an earlier grant: its holder may not know yet that the timing profile has become faster.
      const isLonger = promise !== undefined && promise.untilMs > untilMs
      if (isPromised) this.#promises.set(name, isLonger ? { ...grant, untilMs: promise.untilMs } : grant)
      else refused.push(name)
    }
    this.#grants = [...new Set(this.#promises.values())]
    if (names.every((name) => this.#promises.get(name) === grant)) this.#renewable.set(from, { names, grant })
    else this.#renewable.delete(from)
    return refused
  }

  /** Records whether the leader allows per-resource leases. Ignores requests from before this voter's restart. */
  #recordLeaseMode({ from, term, lease, voter }: Claim): void {
    if (from !== this.#view.leader || term !== this.#view.term || voter !== this.#life) return
    if (lease === 'divided') this.#dividedTerm = term
    else if (lease === 'whole') this.#dividedTerm = -1
  }

  /**
   * Whether this voter may grant an unleased resource to the requester. No other node may be able to hold the lease on
   * all resources, and all grants made before a restart or under earlier voters must have expired.
   */
  #mayPromiseFreeName(claim: Claim, now: number): boolean {
    return this.#oldPromisesEnded(claim.from, now) && claim.voters === this.#voters && this.#isDividedFor(claim)
  }

  #isDividedFor({ from, term }: Claim): boolean {
    const { leader, term: current } = this.#view
    return this.#dividedTerm === current || (from === leader && term === current)
  }

  // ---- requester

  #onReply(reply: ClaimReply, now: number): void {
    const sentMs = this.#clock.sentAt(reply.sequence)
    if (reply.life !== this.#life || sentMs === undefined) return
    const { from } = reply
    if (this.#lives.get(from) !== reply.voter) {
      this.#lives.set(from, reply.voter)
      // This voter is new or has restarted. Tell it at once whether this leader allows per-resource leases.
      if (this.#leads && from !== this.#self) this.#dueMs = now
    }
    if (reply.clear && reply.sequence >= this.#askedSince && reply.term === this.#view.term && !this.#declaredDivided)
      this.#clear.add(from)
    if (reply.sequence < this.#votersSince) return
    const supportedUntilMs = sentMs + Math.min(reply.leaseMs, this.#timing().leaseMs)
    for (const wanted of this.#wanted.except(reply.refused)) {
      if (reply.sequence < wanted.since) continue
      const { support } = wanted
      const untilOf = (id: NodeId): number => support.get(id)?.untilMs ?? -Infinity
      if (supportedUntilMs > untilOf(from)) support.set(from, { untilMs: supportedUntilMs, anchor: reply.anchor })
      const countedMs = (id: NodeId): number => Math.min(untilOf(id), untilOf(support.get(id)?.anchor ?? id))
      wanted.majorityMs = Math.max(wanted.majorityMs, reachedByMajority(this.#view.committed.voters, countedMs))
      wanted.untilMs = Math.max(wanted.untilMs, wanted.majorityMs)
    }
  }
}

/** A key for a set of voters. It includes certificate fingerprints, to tell apart machines that reuse a name. */
function votersKey(voters: readonly Peer[]): string {
  return voters
    .map(({ id, fingerprint = '' }) => `${id}${fingerprint.slice(0, 8)}`)
    .sort()
    .join(' ')
}
