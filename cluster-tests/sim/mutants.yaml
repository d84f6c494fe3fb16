# Deliberate bugs (docs/testing.md). `find` occurs once in `file`; `also` has further places.

# Consensus and the lease. The simulator catches these.
- name: a voter votes twice in a term
  file: consensus/core/raft.ts
  find: "        this.#vote === '' &&\n        this.#leader === '' &&\n        this.#leading === undefined &&\n        (message.transfer || !this.#isSticky()) &&\n        this.#isUpToDate(message.lastIndex, message.lastTerm))\n    if (!granted)\n      return this.#outbox.send({ type: 'vote-reply', from: this.id, to: message.from, term: this.#term, granted })\n    // A repeated request moves no timer, or a candidate with a stalled disk would keep the others from campaigning.\n    if (this.#vote === '') {"
  replace: "        this.#leader === '' &&\n        this.#leading === undefined &&\n        (message.transfer || !this.#isSticky()) &&\n        this.#isUpToDate(message.lastIndex, message.lastTerm))\n    if (!granted)\n      return this.#outbox.send({ type: 'vote-reply', from: this.id, to: message.from, term: this.#term, granted })\n    // A repeated request moves no timer, or a candidate with a stalled disk would keep the others from campaigning.\n    if (this.#vote !== message.from) {"
- name: a vote goes to a candidate with an older log
  file: consensus/core/raft.ts
  find: "    return lastTerm > this.#log.lastTerm || (lastTerm === this.#log.lastTerm && lastIndex >= this.#log.lastIndex)"
  replace: "    return lastTerm + lastIndex >= 0"
- name: a vote is given within the lease
  file: consensus/core/raft.ts
  find: "  #isSticky(): boolean {"
  replace: "  #isSticky(): boolean {\n    if (this.#term >= 0) return false"
- name: a restarted voter votes at once
  file: consensus/core/raft.ts
  find: "const stickyMs = this.#isSoleVoter() && wasLeader ? 0 : options.promisedMs"
  replace: "const stickyMs = this.#isSoleVoter() && wasLeader ? 0 : 0"
- name: who stands alone helps the other one to lead
  file: consensus/core/raft.ts
  find: "    if (this.inSoloPeriod(now) && leaderOrCandidateTypes.has(message.type)) return"
  replace: ""
- name: an entry of an earlier term commits by count
  file: consensus/core/raft.ts
  find: " || this.#log.termAt(index) !== this.#term) return"
  replace: ") return"
- name: the lease is longer than it may be
  file: consensus/core/lease.ts
  find: "  if (leaseMs / (1 - maxDrift) >= minElectionMs / (1 + maxDrift)) {"
  replace: "  if (leaseMs < 0) {"
  also:
    - file: consensus/core/types.ts
      find: "  leaseMs: 200,\n"
      replace: "  leaseMs: 300,\n"
- name: the lease counts from the answer, not from the sending
  file: consensus/core/leadership.ts
  find: "    progress.leaseUntilMs = Math.max(progress.leaseUntilMs, sentMs + leaseMs)"
  replace: "    progress.leaseUntilMs = Math.max(progress.leaseUntilMs, now + leaseMs)"
- name: a lease is as long as the leader wants, although the voters know no profiles and say so
  file: consensus/core/leadership.ts
  find: "    const leaseMs = Math.min(promised.leaseMs, this.timing.wanted.leaseMs)"
  replace: "    const leaseMs = this.timing.wanted.leaseMs"
  also:
    - file: consensus/core/raft.ts
      find: "this.#acceptLeader(message.from, timingOf(message.profile))"
      replace: "this.#acceptLeader(message.from)"
- name: a voter promises less than its leader asked for and says that it did
  file: consensus/core/election.ts
  find: "    this.refuseVotesUntil(now + this.timing.minElectionMs)"
  replace: "    this.refuseVotesUntil(now + 100)"
- name: a shorter profile takes back what was promised under a longer one
  file: consensus/core/election.ts
  find: "    this.stickyUntilMs = Math.max(this.stickyUntilMs, untilMs)"
  replace: "    this.stickyUntilMs = untilMs"
  also:
    - file: consensus/core/timing.ts
      find: "    if (now >= this.#shorterAtMs) this.#asked = this.#wanted"
      replace: "    this.#asked = this.#wanted"
- name: a restarted voter waits as if its leader had had the balanced timing
  file: consensus/driver/driver.ts
  find: "promisedMs: longestPromiseMs"
  replace: "promisedMs: balancedTiming.minElectionMs"
- name: a lease before the entries of earlier terms have committed
  file: consensus/core/raft.ts
  find: "    if (leading === undefined || this.#commitIndex < leading.leaseIndex || this.nodeRole !== 'node') return undefined"
  replace: "    if (leading === undefined || this.nodeRole !== 'node') return undefined"
- name: the lease is not given up for a transfer
  file: consensus/core/raft.ts
  find: "    leading.leaseGivenUp = true\n"
  replace: ""
  also:
    - file: consensus/driver/driver.ts
      find: "        this.#withheldTerm = term\n"
      replace: ""
- name: leadership is handed over before the fence is closed
  file: consensus/driver/driver.ts
  find: "          await this.#hooks.closeFence()\n        } catch"
  replace: "        } catch"
  also:
    - file: consensus/driver/driver.ts
      find: "        this.#withheldTerm = term\n        this.#publishLease(this.#clock.now())\n"
      replace: "        this.#withheldTerm = term\n        this.#lease = undefined\n"
- name: appends are taken without looking at the entry before
  file: consensus/core/raft.ts
  find: "    if (prevIndex >= log.baseIndex && !this.history.has(prevIndex, prevTerm, prevDigest)) {"
  replace: "    if (prevIndex > log.lastIndex) {"
- name: a late append cuts off what came after it
  file: consensus/core/raft.ts
  find: "        if (this.history.has(entry.index, entry.term, digest)) continue\n"
  replace: "        if (this.history.has(entry.index, entry.term, digest) && (entry.index === log.lastIndex || entry.index <= this.knownCommitIndex)) continue\n"
- name: heartbeats carry the leader's commit index, whatever the follower has
  file: consensus/core/leadership.ts
  find: "      const commit = Math.min(commitIndex, progress.matchIndex)"
  replace: "      const commit = commitIndex"
- name: an append is acknowledged before it is durable
  file: consensus/core/raft.ts
  find: "    this.#commitTo(Math.min(message.commit, agreed))\n    this.#outbox.sendDurable({\n"
  replace: "    this.#commitTo(Math.min(message.commit, agreed))\n    this.#outbox.send({\n"
- name: the leader counts itself before its entry is durable
  file: consensus/core/leadership.ts
  find: "      id === this.#self ? stableIndex : (this.replication.get(id)?.matchIndex ?? 0),\n"
  replace: "      id === this.#self ? Infinity : (this.replication.get(id)?.matchIndex ?? 0),\n"
  also:
    - file: consensus/core/raft.ts
      find: "    const index = leading.matchedByMajority(this.membership, this.#stable.index)"
      replace: "    const index = Math.min(leading.matchedByMajority(this.membership, this.#stable.index), this.#log.lastIndex)"
- name: messages do not wait for the vote to be durable
  file: consensus/core/outbox.ts
  find: "    const held = this.#hardState !== undefined && this.#immediate.length > 0"
  replace: "    const held = false"
  also:
    - file: consensus/driver/driver.ts
      find: "    if (held) this.#hold(ready.immediate)"
      replace: "    if (held && this.#retired) this.#hold(ready.immediate)"
- name: a message leaves while an earlier term is being written
  file: consensus/driver/driver.ts
  find: " || this.#writing?.hardState !== undefined"
  replace: ""
- name: a vote counts before it is durable
  file: consensus/core/raft.ts
  find: "    return this.#election.writingSinceMs === undefined && ("
  replace: "    return ("
- name: a vote counts although its voter has supported the last leader during the write
  file: consensus/core/raft.ts
  find: " && (this.#election.isTransfer || !this.#isSticky())"
  replace: ""
- name: a voter supports the last leader after its vote has left
  file: consensus/core/raft.ts
  find: "    return this.#hasLost(from, term) && term === this.#storedTerm"
  replace: "    return this.#hasLost(from, term)"
  tests: [consensus/scenarios/elections.test.ts]
- name: a candidate asks for votes with entries that are not durable
  file: consensus/core/raft.ts
  find: "    if (isWriting && this.#stable.index < this.#log.lastIndex) return\n"
  replace: ""
  tests: [consensus/scenarios/elections.test.ts]
- name: term and vote are not written
  file: consensus/storage/storage.ts
  find: "        hardState: write.hardState ?? this.#state.hardState,"
  replace: "        hardState: this.#state.hardState,"
- name: the vote is not written, the term is
  file: consensus/storage/storage.ts
  find: "        hardState: write.hardState ?? this.#state.hardState,"
  replace: "        hardState: { ...(write.hardState ?? this.#state.hardState), vote: '' },"
- name: a sync is skipped
  file: consensus/storage/storage.ts
  find: "      operations.push({ type: 'put', key: stateKey, value: encodeState(state) })\n      await this.#commit(operations)\n      this.#state = state\n      if (first === undefined) return"
  replace: "      operations.push({ type: 'put', key: stateKey, value: encodeState(state) })\n      void this.#commit(operations)\n      this.#state = state\n      if (first === undefined) return"
- name: half is a majority
  file: consensus/core/quorum.ts
  find: "  const needed = majority(voters.length)\n"
  replace: "  const needed = Math.ceil(voters.length / 2)\n"
- name: entries commit with one copy too few
  file: consensus/core/leadership.ts
  find: "  matchedByMajority(membership: Membership, stableIndex: number): number {\n    return reachedByMajority(membership.voters, (id) =>\n"
  replace: "  matchedByMajority(membership: Membership, stableIndex: number): number {\n    return reachedByMajority(membership.voters.slice(1), (id) =>\n"
- name: a membership change without an entry of the term
  file: consensus/core/raft.ts
  find: "    if (this.#commitIndex < leading.noopIndex) {\n      return refuse('term-not-committed', clusterMessages.leaderNotReady())\n    }\n    if (this.membershipIndex"
  replace: "    if (this.membershipIndex"
- name: a membership change before the last one has committed
  file: consensus/core/raft.ts
  find: "    if (this.membershipIndex > this.#commitIndex) {\n      return refuse('membership-pending'"
  replace: "    if (this.membershipIndex > this.#commitIndex && count > 1) {\n      return refuse('membership-pending'"
- name: a membership stays active when its entry is cut off
  file: consensus/core/raft.ts
  find: "        this.#memberships.truncateFrom(entry.index)\n"
  replace: ""
- name: a snapshot is acknowledged before it is durable
  file: consensus/core/raft.ts
  find: "      this.#outbox.sendDurable({ type: 'snapshot-reply', from: this.id, to: from, term: this.#term, ok: true, index })\n"
  replace: "      this.#outbox.send({ type: 'snapshot-reply', from: this.id, to: from, term: this.#term, ok: true, index })\n"
- name: a proposal of an earlier leadership counts as committed
  file: consensus/driver/proposals.ts
  find: "      if (term === item.term) this.#settle(item, { ok: true, index, term })"
  replace: "      if (term !== undefined) this.#settle(item, { ok: true, index, term })"
- name: a proposal whose fate is unknown is called safe to repeat
  file: consensus/driver/proposals.ts
  find: "        this.#settle(item, refusal('lost', false, clusterMessages.connectionLostUnknown({ leader })))\n"
  replace: "        this.#settle(item, refusal('lost', true, clusterMessages.connectionLostUnknown({ leader })))\n"
- name: a proposal is acknowledged when it is in the log
  file: consensus/driver/proposals.ts
  find: "    item.state = 'in-log'\n"
  replace: "    item.state = 'in-log'\n    item.resolve({ ok: true, index, term })\n"
- name: a replay goes on where the last one was
  file: consensus/driver/feed.ts
  find: "    this.#round += 1\n    this.#delivered = 0\n"
  replace: "    this.#round += 1\n"
- name: entries are handed on before they are committed
  file: consensus/driver/driver.ts
  find: "      this.#feed.committed(to)\n"
  replace: "      this.#feed.committed(this.#storage.lastIndex)\n"
- name: reads are answered without asking a majority
  file: consensus/core/raft.ts
  find: "    if (leading.quorumLeaseMs(this.membership, this.#now) > this.#now) {"
  replace: "    if (this.#now > -Infinity) {"
- name: a leader without a quorum goes on leading
  file: consensus/core/raft.ts
  find: "    if (!leading.isAnchor && this.#now >= leading.quorumDueMs(this.membership, this.#now)) return this.#suspend(leading)\n"
  replace: ""
- name: a slow write counts as a disk stall
  file: consensus/driver/driver.ts
  find: "watchWrite(this.#world, diskStallMs,"
  replace: "watchWrite(this.#world, 240,"
- name: a leader does not resume its term after a shared pause
  file: consensus/core/raft.ts
  find: "    this.#suspended = leading\n"
  replace: ""
- name: a leader whose disk stalls never hands over
  file: consensus/core/leader-policy.ts
  find: "    requestTransfer(target.to)\n"
  replace: ""
- name: a holder whose disk stalls steps down
  file: consensus/core/raft.ts
  find: "    if (this.nodeRole !== 'node' || this.#commitIndex < leading.leaseIndex) this.#stepDownForOthers()"
  replace: "    if (this.#commitIndex >= 0) this.#stepDownForOthers()"
- name: a holder hands over to a successor that cannot win
  file: consensus/core/succession.ts
  find: "  return hasStored(to) && isQuorum(membership, hasStored)"
  replace: "  return hasStored(to) || membership.voters.length > 0"
- name: a truncated entry stays on disk
  file: consensus/storage/storage.ts
  find: "        for (const gone of this.#runs.slice(kept)) operations.push({ type: 'del', key: entryKey(gone) })\n"
  replace: ""
- name: a truncation does not take back how far the log is durable
  file: consensus/core/stable.ts
  find: "    if (this.#index >= index) this.#index = index - 1\n"
  replace: ""
- name: an answer to a read that never comes is waited for
  file: consensus/driver/reads.ts
  find: "await this.#withTimeout(reply)"
  replace: "await reply"
- name: a name is promised to two claimants
  file: consensus/core/claims.ts
  find: "          : promise.holder === from &&\n            claim.voters === this.#voters &&\n            (promise.voters === claim.voters || carried.has(name))\n"
  replace: "          : claim.voters === this.#voters && (promise.voters === claim.voters || carried.has(name))\n"
- name: a restarted voter promises names at once
  file: consensus/core/claims.ts
  find: "    this.#oldPromisesEndMs = options.bootstrapNode ? -Infinity : options.now + longestPromiseMs"
  replace: "    this.#oldPromisesEndMs = -Infinity"
- name: a name begins although the leader may hold everything
  file: consensus/core/claims.ts
  find: "    return this.#dividedTerm === current || (from === leader && term === current)"
  replace: "    return term <= current || from === leader"
- name: a leader holds everything although others were promised names
  file: consensus/core/claims.ts
  find: "    if (!this.#leads || !this.#mayHold || this.#declaredDivided || !this.#isClear(this.#self, now)) return false"
  replace: "    if (this.#leads) return true"
- name: a draining node goes on answering
  file: vip/machine.ts
  find: "      if (this.#opens(entry, nowMs)) open.push(entry.spec)"
  replace: "      if (this.#opens(entry, nowMs) || entry.drain?.released === true) open.push(entry.spec)"
- name: a draining node has no deadline
  file: vip/machine.ts
  find: "    if (drain === undefined || nowMs >= drain.untilMs) return undefined"
  replace: "    if (drain === undefined || (!drain.released && nowMs >= drain.untilMs)) return undefined"
- name: a node keeps connections that its data plane has lost
  file: vip/machine.ts
  find: "      if (entry.tenure !== 'lost' || entry.spec.announcer !== 'kernel') continue"
  replace: "      if (entry.tenure === 'open') continue"
- name: a name is given back before it is closed
  file: consensus/driver/driver.ts
  find: "    await this.#hooks.settled?.()\n"
  replace: ""
- name: a claim counts from the answer, not from the sending
  file: consensus/core/claims.ts
  find: "    const supportedUntilMs = sentMs + Math"
  replace: "    const supportedUntilMs = now + Math"
- name: a name is promised to a member whose admission is not committed
  file: consensus/core/claims.ts
  find: " || find(this.#view.committed, from) === undefined"
  replace: ""
- name: an election succeeds without the anchor
  file: consensus/core/raft.ts
  find: "    if (anchor === undefined || answers.get(anchor) === true) return true"
  replace: "    if (anchor !== '') return true"
- name: the anchor holds alone before its entry has committed
  file: consensus/core/raft.ts
  find: "    if (anchorOf(membership) !== this.id) this.#leading.anchor.sinceMs = Infinity"
  replace: "    this.#leading.anchor.sinceMs = membership.anchor === this.id ? this.#now : Infinity"
- name: the anchor goes on holding alone after it has proposed the normal quorum
  file: consensus/core/raft.ts
  find: "    if (anchorOf(membership) !== this.id) this.#leading.anchor.sinceMs = Infinity"
  replace: ""
- name: the anchor steps down without a majority
  file: consensus/core/leadership.ts
  find: "    return this.anchor.sinceMs < Infinity && !this.leaseGivenUp"
  replace: "    return false"
- name: the anchor keeps its role when the voters are back
  file: consensus/core/anchor.ts
  find: " || steady > needed || steady === voters.length)"
  replace: ")"
- name: a successor does not take over the role of the anchor
  file: consensus/core/anchor.ts
  find: "    if (this.#releasing) return undefined"
  replace: "    if (this.#releasing || (anchor ?? this.#self) !== this.#self) return undefined"
- name: a name is held without the promise of the anchor
  file: consensus/core/claims.ts
  find: "      ...(anchor === undefined ? {} : { anchor }),\n"
  replace: ""
- name: the anchor gives its role up while it still holds alone
  file: consensus/core/raft.ts
  find: "    if (!needsOwnVote && this.#now < leading.anchor.promisedUntilMs) {"
  replace: "    if (this.#now < 0) {"
- name: the anchor holds names at once that others were promised without it
  file: consensus/core/raft.ts
  find: "    if (now < leading.anchor.sinceMs + longestPromiseMs) return -Infinity\n"
  replace: ""
- name: the anchor hands over while it still holds names alone
  file: consensus/core/raft.ts
  find: "    leading.anchor.namesPromisedUntilMs = this.#promiseAsAnchor(leading, now)"
  replace: "    this.#promiseAsAnchor(leading, now)"
- name: one of two voters stops without making the other the anchor
  file: consensus/driver/dynamic-quorum.ts
  find: "    if (raft.membership.voters.length === 2 && (await this.#anchorPeer())) return\n"
  replace: ""

# The lease. Named tests catch these.
- name: a heartbeat older than the history extends the lease
  file: consensus/core/lease.ts
  find: " || sequence <= this.#sequence - historyLength"
  replace: ""
  tests: [consensus/core/lease.test.ts]
- name: a renewal keeps the addresses of the previous lease
  file: vip/machine.ts
  find: "      only === this.#lease?.only &&\n"
  replace: ""
  tests: [vip/machine.test.ts]

# The fence
- name: the fence's margin is added instead of subtracted
  file: vip/fence/fence.ts
  find: "Math.floor(untilMs - before) - marginMs"
  replace: "Math.floor(untilMs - before) + marginMs"
  tests: [vip/fence/fence.test.ts]
- name: a late commit of the lease counts
  file: vip/fence/fence.ts
  find: "      if (this.#clock() - before > marginMs) continue\n"
  replace: ""
  tests: [vip/fence/fence.test.ts]
- name: a rebuild of the fence has no margin
  file: vip/fence/fence.ts
  find: "beforeMs) - rebuildMarginMs"
  replace: "beforeMs)"
  tests: [vip/fence/fence.test.ts]
- name: gateways are asked from a VIP after the lease
  file: vip/holding/announcements.ts
  find: "() => clock() < untilMs()"
  replace: "() => part === 'gateway-requests' || clock() < untilMs()"
  tests: [vip/holding/announcements.test.ts]
- name: the queued announcements of a released VIP are sent
  file: vip/holding/announcements.ts
  find: "[this.#first, this.#unrouted, this.#limited]"
  replace: "[this.#first, this.#unrouted]"
  tests: [vip/holding/announcements.test.ts]

# Authorization
- name: a grant on one site covers a pool that other sites share
  file: node/changes/authorization/grant-scope.ts
  find: "usage.pools.get(pool)!.isSubsetOf(sites)"
  replace: "!usage.pools.get(pool)!.isDisjointFrom(sites)"
  tests: [node/changes/authorization/grants.test.ts]
- name: the canary right may replace a route's pools
  file: node/changes/authorization/granted-changes.ts
  find: "field === 'pools' && same(from, to) ?"
  replace: "field === 'pools' && from?.length === to?.length ?"
  tests: [node/changes/authorization/grants.test.ts]
- name: a purge is checked for its first host only
  file: node/changes/authorization/authorize.ts
  find: "hosts.map((host) => siteOfHost(host, active))"
  replace: "hosts.slice(0, 1).map((host) => siteOfHost(host, active))"
  tests: [node/changes/authorization/grants.test.ts]
- name: a deleted user's pending change runs as an operator
  file: node/changes/authorization/principal.ts
  find: "?.role ?? 'viewer' }"
  replace: "?.role ?? 'operator' }"
  tests: [node/changes/authorization/authorize.test.ts]
- name: a token for one pool registers members in every pool
  file: node/api/auth/guard.ts
  find: "(topic !== registrationTopic || (request.params as { pool?: string }).pool !== pool)"
  replace: "topic !== registrationTopic"
  tests: [node/api/auth/guard.test.ts]
- name: every token inherits its owner's grants
  file: node/state/accounts/grants.ts
  find: "token.inheritsGrants === true && isUsers(grant)"
  replace: "isUsers(grant)"
  tests: [node/api/auth/guard.test.ts]
- name: any right grants every right
  file: node/changes/authorization/grant-scope.ts
  find: "rights.includes(right))\n  const sites"
  replace: "rights.length > 0)\n  const sites"
  tests: [node/changes/authorization/grants.test.ts]
- name: a right that is revoked after the plan is not noticed
  file: node/changes/submit.ts
  find: "same(rights, rightsOf(principal))"
  replace: "true"
  tests: [node/changes/submit.test.ts]
- name: disabling an object is not checked like removing it
  file: node/changes/authorization/authorize.ts
  find: "(was === before && now === after ? undefined : protectedChange(was, now, draft))"
  replace: "undefined"
  tests: [node/changes/authorization/authorize.test.ts]
- name: any right admits to a route that names another
  file: node/api/auth/guard.ts
  find: "rights.includes(right)"
  replace: "rights.length > 0"
  tests: [node/api/auth/guard.test.ts]
- name: a token has its owner's role
  file: node/api/auth/guard.ts
  find: "role: known.token.role"
  replace: "role: known.owner.role"
  tests: [node/api/auth/guard.test.ts]

# Sessions and tokens
- name: a pass is accepted from any address
  file: node/api/auth/signed-session.ts
  find: "payload?.['address'] !== address ||"
  replace: "payload?.['address'] === undefined ||"
  tests: [node/api/auth/signed-session.test.ts]
- name: the CSRF token is the same for all sessions of a user
  file: node/api/auth/signed-session.ts
  find: ".update(`csrf ${session.id}`)"
  replace: ".update(`csrf ${session.user}`)"
  tests: [node/api/auth/signed-session.test.ts]
- name: an open connection outlives its API token
  file: node/api/auth/guard.ts
  find: "if (token !== undefined) return apiTokens.owner(token) !== undefined"
  replace: "if (token !== undefined) return true"
  tests: [node/api/auth/guard.test.ts]
- name: cached Basic credentials survive a password change
  file: node/api/auth/guard.ts
  find: "cached.generation === user.generation &&"
  replace: "cached.generation <= user.generation &&"
  tests: [node/api/auth/guard.test.ts]
- name: a token works although the provider no longer vouches for its owner
  file: node/api/auth/api-token.ts
  find: "return owner !== undefined && externalRefusal(this.#context, owner) === undefined ? owner : undefined"
  replace: "return owner"
  tests: [node/api/auth/guard.test.ts]
- name: a recovery code is accepted although the cluster reports it as used
  file: node/api/auth/second-factors.ts
  find: "return result.outcome.code === 'ok' ? 'right' : 'used'"
  replace: "return 'right'"
  tests: [node/api/auth/second-factors.test.ts]
- name: a session outlives a change of password
  file: node/api/auth/signed-session.ts
  find: " || user.generation !== session.generation"
  replace: ""
  tests: [node/api/auth/signed-session.test.ts]
- name: a CSRF token fits every session
  file: node/api/auth/signed-session.ts
  find: "`csrf ${session.id}`"
  replace: "'csrf'"
  tests: [node/api/auth/signed-session.test.ts]
- name: a second-factor code works twice without a quorum
  file: node/api/auth/second-factors.ts
  find: "if (step <= Math.max("
  replace: "if (step < Math.max("
  tests: [node/api/auth/second-factors.test.ts]
- name: only the start of a persistence cookie is compared
  file: node/traffic/proxy/pool/persistence.ts
  find: "at < cookieValueLength; at++"
  replace: "at < cookieValueLength - 1; at++"
  tests: [node/traffic/proxy/pool/inserted-cookie.test.ts]

# HTTP framing
- name: a second Content-Length replaces a first one of zero
  file: node/traffic/proxy/http/message/head.ts
  find: "if (this.contentLength >= 0) return Fault.badContentLength"
  replace: "if (this.contentLength > 0) return Fault.badContentLength"
  tests: [node/traffic/proxy/http/message/framing.test.ts]
- name: an HTTP/1.0 request may be chunked
  file: node/traffic/proxy/http/message/head.ts
  find: "      if (this.minor === 0) return Fault.badTransferEncoding\n    }\n    if (this.hostField < 0"
  replace: "    }\n    if (this.hostField < 0"
  tests: [node/traffic/proxy/http/message/framing.test.ts]
- name: a chunk extension may contain control bytes
  file: node/traffic/proxy/http1/chunked.ts
  find: "            isFieldValue[byte] === 0 ||\n"
  replace: ""
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: an empty chunk size counts as the last chunk
  file: node/traffic/proxy/http1/chunked.ts
  find: "} else if (this.#state === State.sizeStart) return -1\n          else if (byte === CR)"
  replace: "} else if (byte === CR)"
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: a 304 response has the body that its Content-Length announces
  file: node/traffic/proxy/http1/body.ts
  find: "head.status === 204 || head.status === 304) return Framing.none"
  replace: "head.status === 204) return Framing.none"
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: a connection is reused after a 204 that announces chunks
  file: node/traffic/proxy/http1/body.ts
  find: "(head.chunked || head.contentLength > 0)"
  replace: "head.contentLength > 0"
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: any byte is accepted after a chunk's CR
  file: node/traffic/proxy/http1/chunked.ts
  find: "        case State.dataLf:\n          if (byte !== LF) return -1\n"
  replace: "        case State.dataLf:\n"
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: any byte is accepted after the CR of a chunk's size
  file: node/traffic/proxy/http1/chunked.ts
  find: "        case State.sizeLf:\n          if (byte !== LF) return -1\n"
  replace: "        case State.sizeLf:\n"
  tests: [node/traffic/proxy/http1/chunked.test.ts]
- name: a member connection is reused after surplus bytes
  file: node/traffic/proxy/http1/member-stream.ts
  find: "    if (end > to) this.#keeps = false\n"
  replace: ""
  tests: [node/traffic/proxy/http1/reuse-rules.test.ts]
- name: HTTP/2 trailers may cut a body short
  file: node/traffic/proxy/http2/stream.ts
  find: " || !last || this.#remaining > 0)"
  replace: " || !last)"
  tests: [node/traffic/proxy/http2/frame-rules.test.ts]

# The cache
- name: the key has only the first Cookie field
  file: node/features/cache/filter/policy/key.ts
  find: "field >= 0; field = head.find(cookieName, field + 1)) {"
  replace: "field >= 0; field = -1) {"
  tests: [node/features/cache/filter/policy/key.test.ts]
- name: the key ignores the pool that a map or script chose
  file: node/features/cache/filter/cache.ts
  find: "rules, exchange.chosenPool?.plan.name, additionsOf"
  replace: "rules, '', additionsOf"
  tests: [node/features/cache/service/sharing.test.ts]
- name: the key ignores a trusted proxy's X-Forwarded-Host
  file: node/features/cache/filter/policy/key.ts
  find: "['x-forwarded-proto', 'x-forwarded-host', 'x-forwarded-port']"
  replace: "['x-forwarded-proto', 'x-forwarded-port']"
  tests: [node/features/cache/filter/policy/key.test.ts]
- name: must-revalidate makes an authenticated response shareable
  file: node/features/cache/filter/policy/freshness.ts
  find: "return !authenticated || directives.has('public') ||"
  replace: "return !authenticated || directives.has('must-revalidate') || directives.has('public') ||"
  tests: [node/features/cache/filter/policy/storing.test.ts]
- name: a response to an unsatisfiable range is stored
  file: node/features/cache/filter/policy/freshness.ts
  find: "407, 412, 416, 417"
  replace: "407, 412, 417"
  tests: [node/features/cache/filter/policy/storing.test.ts]
- name: authentication on an earlier route does not count
  file: node/features/cache/filter/cache.ts
  find: "if (identifiedClients(rules.context.listener.plan, route)) return true"
  replace: "if (identifiedClients(rules.context.listener.plan, rules.context.route)) return true"
  tests: [node/features/cache/service/sharing.test.ts]
- name: the cache key lacks the scheme
  file: node/features/cache/filter/policy/key.ts
  find: "client.secure ? 1 : 0"
  replace: "0"
  tests: [node/features/cache/filter/policy/key.test.ts]
- name: the cache key lacks the port's high byte
  file: node/features/cache/filter/policy/key.ts
  find: "    key[at++] = client.port >> 8\n"
  replace: ""
  tests: [node/features/cache/filter/policy/key.test.ts]
- name: a truncated cache key is used
  file: node/features/cache/filter/policy/key.ts
  find: "    return at <= limit\n"
  replace: "    return true\n"
  tests: [node/features/cache/filter/policy/key.test.ts]
- name: a response with Set-Cookie is stored
  file: node/features/cache/filter/policy/freshness.ts
  find: "name === 'set-cookie'"
  replace: "name === 'set-cookie2'"
  tests: [node/features/cache/filter/policy/storing.test.ts]
- name: a response that varies by everything is stored
  file: node/features/cache/filter/fill.ts
  find: "varied.has('*') || "
  replace: ""
  tests: [node/features/cache/service/sharing.test.ts]

# The WAF's screen
- name: the screen reads only the first 64 KiB of a body
  file: node/features/waf/service/screen/request.ts
  find: "this.source.body.toString('latin1')"
  replace: "this.source.body.toString('latin1', 0, 64 * 1024)"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen drops an argument without an equals sign
  file: node/features/waf/service/screen/arguments.ts
  find: "if (equals < 0) add(pair, '')"
  replace: "if (equals < 0) continue"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen does not decode escapes in JSON strings
  file: node/features/waf/service/screen/arguments.ts
  find: "if (!token.includes('\\\\')) return token.slice(1, -1)"
  replace: "if (!token.includes('\\\\\"')) return token.slice(1, -1)"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen compares phrases with case
  file: node/features/waf/service/screen/operators.ts
  find: "phrases.occurIn(transform(value, lowerCase)!.text)"
  replace: "phrases.occurIn(value.text)"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen takes a multipart body for an opaque one
  file: node/features/waf/service/screen/request.ts
  find: "type.startsWith('multipart/')"
  replace: "type === 'multipart/form-data'"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen passes a multipart body
  file: node/features/waf/service/screen/request.ts
  find: "    if (type.startsWith('multipart/')) giveUp()\n"
  replace: ""
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen takes a pattern's limit for a miss
  file: node/features/waf/service/screen/operators.ts
  find: "if (groups === undefined) return undefined"
  replace: "if (groups === undefined) return false"
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen keeps the variables of phase 1
  file: node/features/waf/service/screen/screen.ts
  find: "      state.reads = []\n"
  replace: ""
  tests: [node/features/waf/service/screen/screen.test.ts]
- name: the screen requires the bytes of an optional part
  file: node/features/waf/service/screen/required-bytes.ts
  find: "pattern.min === 0 ? [] : setsOf(pattern.part)"
  replace: "setsOf(pattern.part)"
  tests: [node/features/waf/service/screen/transformations.test.ts]

# Placement
- name: a group is preempted without the delay
  file: node/cluster/failover/placement.ts
  find: "preferred.healthyMs >= group.preemptDelayMs"
  replace: "preferred.healthyMs >= 0"
  tests: [node/cluster/failover/placement.test.ts]
- name: a preference overrides an operator's placement
  file: node/cluster/failover/placement.ts
  find: "pinned ?? (moves ? preferred : undefined) ?? leader"
  replace: "(moves ? preferred : undefined) ?? pinned ?? leader"
  tests: [node/cluster/failover/placement.test.ts]
- name: a node whose measurements are stale can take the VIPs
  file: node/cluster/failover/compare.ts
  find: "if (advantage === undefined || other.stale) return false"
  replace: "if (advantage === undefined) return false"
  tests: [node/cluster/failover/move-rules.test.ts]
- name: any gain moves a group, whatever is lost
  file: node/cluster/failover/advantage.ts
  find: "gain <= largeGain * loss"
  replace: "gain <= 0"
  tests: [node/cluster/failover/compare.test.ts]
- name: unused services count like those in use
  file: node/cluster/failover/compare.ts
  find: "(isUsed ? weights[number]! : 1)"
  replace: "1"
  tests: [node/cluster/failover/compare.test.ts]
- name: a network fault causes no hold-down without a preemption delay
  file: node/cluster/failover/damping.ts
  find: "Math.min(Math.max(holdDownFactor * preemptDelayMs, minHoldDownMs), maxHoldDownMs)"
  replace: "Math.min(holdDownFactor * preemptDelayMs, maxHoldDownMs)"
  tests: [node/cluster/failover/move-rules.test.ts]
- name: a bad disk hands over to a node that serves worse
  file: node/cluster/failover/hand-over-policy.ts
  find: "cutOff === '' && this.#eligible().includes(id))"
  replace: "cutOff === '')"
  tests: [node/cluster/failover/hand-over-policy.test.ts]
- name: a peer's status report never expires
  file: node/cluster/failover/readiness.ts
  find: "last === undefined || nowMs - last.atMs > this.#validMs ?"
  replace: "last === undefined || last.atMs - nowMs > this.#validMs ?"
  tests: [node/cluster/failover/readiness.test.ts]
- name: a group moves before the advantage has lasted
  file: node/cluster/failover/damping.ts
  find: "Math.max(holdMs[kind] ?? 0, mayFollow ? skewMs : 0)"
  replace: "(holdMs[kind] ?? 0)"
  tests: [node/cluster/failover/move-rules.test.ts]
- name: a lost pool moves a group to a node that may be cut off
  file: node/cluster/failover/comparer.ts
  find: " || (cutOff !== '' && isolated.size === 0)"
  replace: ""
  tests: [node/cluster/failover/comparer.test.ts]
- name: a target's silent gateway does not count while the gateway is in doubt
  file: node/cluster/failover/evidence.ts
  find: "(isTarget ? (other.probes"
  replace: "(false ? (other.probes"
  tests: [node/cluster/failover/compare.test.ts]
- name: an undo is checked in turn
  file: node/child/placement/moves.ts
  find: "isUndo || elapsedMs"
  replace: "elapsedMs"
  tests: [node/child/placement/move-check.test.ts]
- name: a preferred node takes over although it is worse
  file: node/cluster/failover/hand-over-policy.ts
  find: "if (!this.#eligible().includes(to))"
  replace: "if (to === '')"
  tests: [node/cluster/failover/hand-over-policy.test.ts]
- name: a placement from an earlier term is followed
  file: node/cluster/failover/groups.ts
  find: " || term < this.#term || "
  replace: " || "
  tests: [node/cluster/failover/group-claims.test.ts]

# Backups
- name: partial uploads count as kept backups
  file: node/operations/backup/retention.ts
  find: "own.filter((name) => name.endsWith('Z.backup')).toSorted()"
  replace: "own.toSorted()"
  tests: [node/features/backups/service/runs.test.ts]
- name: a backup's name does not identify its cluster
  file: node/features/backups/service/store.ts
  find: "`haechi-${clusterId.slice(0, 8)}_${schedule}_`"
  replace: "`haechi-_${schedule}_`"
  tests: [node/features/backups/service/runs.test.ts]
- name: a restored grant keeps users whose name belongs to somebody else
  file: node/operations/backup/plan.ts
  find: "plan.users.filter(({ action }) => action !== 'kept').map("
  replace: "plan.users.map("
  tests: [node/operations/backup/integrity.test.ts]
- name: a key that cannot be opened is left out silently
  file: node/operations/backup/content.ts
  find: "    unreadable.push(`certificate ${certificate.name}`)\n"
  replace: ""
  tests: [node/operations/backup/integrity.test.ts]
- name: a failed backup is not retried before the next scheduled time
  file: node/features/backups/service/runs.ts
  find: "if (run.state === 'succeeded') return scheduled"
  replace: "if (run.state !== 'running') return scheduled"
  tests: [node/features/backups/service/runs.test.ts]
- name: an incomplete backup deletes complete ones
  file: node/features/backups/service/transfer.ts
  find: "if (made.unreadable.length > 0)\n"
  replace: "if (made.unreadable.length > 1)\n"
  tests: [node/features/backups/service/transfer.integration.test.ts]
- name: an incomplete backup counts as one of those to keep
  file: node/operations/backup/retention.ts
  find: "name.endsWith('Z.backup')"
  replace: "name.endsWith('.backup')"
  tests: [node/features/backups/service/transfer.integration.test.ts]
- name: an incomplete backup by the command line deletes complete ones
  file: node/cli/commands/config/backup.ts
  find: " || leftOut !== '' ? []"
  replace: " ? []"
  tests: [node/cli/commands/config/backup.test.ts]
- name: a backup's header is not authenticated
  file: node/operations/backup/envelope.ts
  find: "  cipher.setAAD(line)\n"
  replace: ""
  also:
    - file: node/operations/backup/envelope.ts
      find: "  decipher.setAAD(bytes.subarray(0, end))\n"
      replace: ""
  tests: [node/operations/backup/integrity.test.ts]

# The ring's C
- name: a send gathers one block more than its vector holds
  file: node/traffic/proxy/transport/uring/ring.c
  find: "id >= 0 && passed < most;"
  replace: "id >= 0 && passed <= most;"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "more blocks*"
- name: a batch leaves no room for the events of its last completion
  file: node/traffic/proxy/transport/uring/ring.c
  find: "ring->events + 2 * ring->relayed_count <= MAX_EVENTS - EVENTS_OF_ONE"
  replace: "ring->events < MAX_EVENTS"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "*full batch*"
- name: a direct read or write may pass the end of its buffer
  file: node/traffic/proxy/transport/uring/ring.c
  find: " || end < start || (size_t)end > length"
  replace: " || end < start"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "a direct read*"
- name: a closed slot keeps its descriptor
  file: node/traffic/proxy/transport/uring/ring.c
  find: "ring->tables->descriptors[slot] = 0;"
  replace: ""
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "*full batch*"
- name: a receive buffer returns to the kernel before its batch is handled
  file: node/traffic/proxy/transport/uring/buffers.c
  find: "group->batch_reads++;"
  replace: "group->batch_reads++; refill(ring, group);"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "bulk tunnels*"
- name: bulk connections share the buffer for their unsent bytes
  file: node/traffic/proxy/transport/uring/bulk.c
  find: "ring->plain_used += (size_t)left;"
  replace: ""
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "bulk tunnels*"
- name: a slot's next connection counts as watched for room
  file: node/traffic/proxy/transport/uring/room.c
  find: "ring->room->watched[slot] = 0;"
  replace: ""
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "a send waits*"
- name: TLS state is freed while its send is pending
  file: node/traffic/proxy/transport/uring/tls.c
  find: "if (tls->pending > 0 || is_owed(tls)) {"
  replace: "if (is_owed(tls)) {"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "a TLS operation*"
- name: ciphertext is sent to a closed descriptor
  file: node/traffic/proxy/transport/uring/tls.c
  find: "tls->out.length == 0 || !is_open(tls)) return;"
  replace: "tls->out.length == 0) return;"
  tests: [node/traffic/proxy/transport/ring-safety.integration.test.ts]
  match: "a TLS operation*"
- name: a member's certificate may name another IP address
  file: node/traffic/proxy/transport/uring/tls.c
  find: "int is_named = X509_check_ip_asc(peer, wanted, 0);"
  replace: "int is_named = X509_check_ip_asc(peer, wanted, 0) == -2 ? -2 : 1;"
  tests: [node/traffic/proxy/tls/members.integration.test.ts]
  match: "*unverifiable*"

# Reverted disks (safety rule 12).
- name: after a revert, an entry is identified by its term and index alone
  file: consensus/core/history.ts
  find: "a !== b && a !== unknown && b !== unknown"
  replace: "false"
  world: disasters
- name: after a revert, a restarted member does not protect its committed entries
  file: consensus/core/raft.ts
  find: "this.#protectedIndex = options.commitIndex ?? 0"
  replace: "this.#protectedIndex = 0"
  world: disasters
- name: after a revert, a leader may replace committed entries
  file: consensus/core/raft.ts
  find: "const index = this.history.conflict(theirs, this.knownCommitIndex)"
  replace: "const index = undefined"
  world: disasters
- name: after a revert, a fork is not reported
  file: consensus/driver/forks.ts
  find: "if (this.#forked.size === 0) return undefined"
  replace: "if (this.#forked.size >= 0) return undefined"
  world: disasters
- name: after a revert, both sides of a fork keep their leases
  file: consensus/driver/forks.ts
  find: "if (advantage > 0) return"
  replace: "if (advantage !== 0) return"
  world: disasters
- name: after a revert, the commit index was stored only with later entries
  file: consensus/driver/driver.ts
  find: "if (this.#commitTimer !== undefined) return"
  replace: "return"
  world: disasters
- name: after a revert, a forked member gives up its log as if it were only behind
  file: consensus/driver/forks.ts
  find: "if (type === 'heartbeat' && message.commit > raft.lastIndex && message.term >= raft.term) {"
  replace: "if (false) {"
  tests: [consensus/driver/forks.test.ts]

# The repair of a lost log.
- name: a voter that has lost its log votes for any candidate
  file: consensus/core/raft.ts
  find: " && this.#coversLostLog(candidate))"
  replace: ")"
  tests: [consensus/scenarios/repair.test.ts]
