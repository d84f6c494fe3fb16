/**
 * What the API says: the only file of the node that the console imports. Types only. All rates are per second, all
 * instants wall-clock milliseconds since the epoch (for people), all durations milliseconds.
 *
 * Routes under /api/v1 (session cookie + `X-CSRF-Token`, or `Authorization: Bearer` with an API token; on the node itself a unix socket
 * `api.sock` in the data directory, for its owner only (and its group with HAECHI_GROUP_SOCKET=1), acts as administrator `local`):
 *
 *   GET    /health                          no sign-in; {ok:true}
 *   POST   /session                         {name,password,code?} → SessionInfo, sets the cookie; rate-limited; 401 second-factor-required
 *   GET    /session · DELETE /session
 *   POST   /session/password                {current,next}
 *   GET    /session/second-factor           SecondFactorView
 *   POST   /session/second-factor           {password} → SecondFactorOffer; changes nothing yet
 *   PUT    /session/second-factor           {offer,code} → {recoveryCodes}
 *   POST   /session/second-factor/remove    {password}
 *   GET    /sign-ins                        SignInView[]: one's own; for administrators everybody's
 *   DELETE /sign-ins/:id                    ends it on all nodes
 *   GET    /session/provider                ProviderOffer, no sign-in; /begin and /callback are for browsers
 *   GET/PUT/DELETE /provider                ProviderView; ETag "<version>", If-Match on writes (administrator)
 *   POST   /session/continue                {pass, from} → SessionInfo, sets the cookie: a session that began on another node
 *   GET    /status                          ClusterOverview (viewer)
 *   GET    /history?series=&range=&until=   HistoryView: what the answering node has recorded (viewer)
 *   GET    /live?changes=                   WebSocket: LiveMessage, at once and every second, and on every change
 *   GET    /events?types=                   server-sent events: EventData, resumable with Last-Event-ID (viewer)
 *   GET    /config?consistency=             ConfigView; ETag "<revision>"; `Accept: application/yaml` gives YAML;
 *                                           `linearizable`: everything acknowledged anywhere before, 503 without a quorum
 *   PUT    /config?comment=…                If-Match required (428), stale 412, invalid 422 → ApplyResult (operator)
 *   PATCH  /config?prune=shop-*             a part of a document, laid over the one in force (operator)
 *                                           all changes of the document: `dryRun=true` plans only; Idempotency-Key
 *   POST   /config/validate?plan=           document → ValidateResult; changes nothing
 *   POST   /route-test                      {listener,host,method?,target?,headers?,source?,document?} → RouteTestView; sends nothing
 *   POST   /try/vip-address                 {address?} → VipAddressView: whether it can become a VIP; asks the network who has it (operator)
 *   POST   /try/member                      {pool: with one member} → TriedMemberView: one probe as its check would (operator)
 *   POST   /try/request                     {listener,host?,path?} → TestRequestView: one request through a listener in force (operator)
 *   POST   /config/import                  {text,format?,keepalived?,node?}: a haproxy.cfg, nginx.conf or keepalived.conf → ImportView; changes nothing (operator)
 *   GET    /config/revisions?before=&limit= RevisionSummary[] newest first
 *   GET    /config/revisions/:n             ConfigView of that revision
 *   GET    /config/revisions/:n/diff?against=m   DiffView (against defaults to n-1)
 *   POST   /config/rollback                 {toRevision,comment}, If-Match → ApplyResult (operator)
 *   GET    /config/schedules                ScheduleView[]: changes that wait for their time (viewer)
 *   POST   /config/schedules?dueEpochMs=&comment=   document, If-Match → ScheduleView (operator)
 *   GET    /config/schedules/:id            ScheduleDetail: with its document, also of a refused one (viewer)
 *   DELETE /config/schedules/:id            (operator)
 *   GET    /vips|pools|listeners|access-lists   the parts of the document
 *   GET/PUT/DELETE /vips/:name /pools/:name /listeners/:name /access-lists/:name    If-Match on writes → ApplyResult
 *   GET    /nodes                           NodeView[]
 *   GET    /nodes/secret                    {open,untilEpochMs}: whether machines may join by a secret
 *   POST   /nodes/secret                    {minutes} → JoinSecretMade: one that can be typed at a machine's screen (administrator)
 *   DELETE /nodes/secret                    ends that (administrator)
 *   POST   /nodes/secret/join               {name,role,nonce,proof} → {sealed}: a token for a machine that has the secret (public)
 *   POST   /nodes/tokens                    {role,ttlMinutes} → JoinToken (administrator)
 *   DELETE /nodes/:id                       removes it from the cluster (administrator)
 *   POST   /hand-over                       {to?,group?} planned switchover; Idempotency-Key (operator)
 *   GET    /drills                          DrillsView (viewer)
 *   POST   /drills                          {drill} → DrillStarted; 409 drill-refused says what stands in the way (administrator)
 *   GET    /drills/:id                      DrillReport, signed by the cluster; /drills/:id/page: as a page (viewer)
 *   GET    /alarms                          AlarmsView (viewer)
 *   POST   /alarms/acknowledge              {condition,object,comment?}: somebody looks after it (operator)
 *   POST   /alarms/silences                 {condition,object?,minutes,comment?} → AlarmSilence (operator)
 *   DELETE /alarms/silences/:id             (operator)
 *   POST   /alarms/test                     {destination} → AlarmTestResult: what the destination says (administrator)
 *   GET    /upgrade                         UpgradeView (viewer)
 *   POST   /quorum/override                 elects a leader without the anchor node → QuorumOverrideResult (administrator)
 *   POST   /upgrade/finish                  raises the level of commands → UpgradeView (administrator)
 *   GET    /network                         NetworkView (network-types.ts) of this appliance (administrator)
 *   PUT    /network                         MachineNetwork, on trial for 60 s → NetworkView (administrator)
 *   POST   /network/confirm, /network/revert   end the trial → NetworkView (administrator)
 *   GET    /updates                         UpdatesView: releases of the machines, and the rolling update (viewer)
 *   PUT    /updates/bundle                  a signed release as it is → UpdateBundle; 409 not-an-appliance (administrator)
 *   POST   /updates                         {sha256,allowDowngrade?,allowInterruption?,without?} → UpdatesView; 409 update-refused (administrator)
 *   POST   /updates/cancel                  no further machine begins → UpdatesView (administrator)
 *                                           /updates/challenge, /updates/witness and /updates/bundle/:sha256 are for members of the cluster
 *   GET    /audit?before=&limit=&who=&action=&text=&since=&until=   AuditView[] newest first
 *   GET    /audit/export?format=&…          the same filters: csv or jsonl (viewer)
 *   GET    /users · PUT/DELETE /users/:name (administrator)
 *   DELETE /users/:name/second-factor       resets it (administrator)
 *   GET    /tokens                          ApiTokensView: one's own; for administrators everybody's
 *   POST   /tokens                          {name,user?,role?,readOnly?,topics?,days?} → ApiTokenMade; not by a token
 *   DELETE /tokens/:id                      revokes it
 *   GET    /certificates                    CertificateView[] (viewer)
 *   GET    /certificates/:name              CertificateDetail (viewer); ETag "<version>"
 *   PUT    /certificates/:name?dryRun=      key-pair or authority → CertificateResult (operator); If-Match, If-None-Match: * optional
 *   POST   /certificates/:name/rollback?dryRun=   back to the version that was replaced, If-Match → CertificateResult (operator)
 *   DELETE /certificates/:name              refused while the document names it (operator); If-Match optional
 *   GET    /sessions?pool=&member=&client=&key=&value=&after=&limit=   SessionEntriesView: the session table (viewer)
 *   DELETE /sessions?…                      the same filters, or all=true → SessionPurgeView (operator)
 *   GET    /logs?source=&level=&component=&text=&limit=   LogLine[] of the node that answers (operator)
 *   GET    /logs/live?…                     the same, then what comes: server-sent events with a LogBatch (operator)
 *   GET    /support-bundle                  a tar.gz without secrets (administrator)
 *   POST   /backup                          {passphrase} → an encrypted file (administrator)
 *   POST   /restore?dryRun=                 {backup,passphrase,…}, If-Match → RestoreView (administrator)
 *   GET    /metrics (also at /metrics)      Prometheus text (viewer; HTTP Basic is taken here too)
 *   GET    /api/docs                        OpenAPI UI; /api/docs/json the document
 *
 * Pages of revisions, audit log and session table name the next one in `Link: <…>; rel="next"`.
 *
 * Errors: RFC 9457 `application/problem+json`, type ApiProblem.
 */
import type { Condition, Severity } from '../../alarms/catalogue.ts'
import type { CertificateFacts } from '../../certificates/facts.ts'
import type { Plan } from '../../config/change/plan.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import type { ListenerCounters, MemberCounters, MemberHealth, PoolCircuit } from '../../observe/counters.ts'
import type { LogLine } from '../../observe/log-line.ts'
import type { PoolLatency } from '../../observe/latency.ts'
import type { AuditEntry, UserRole } from '../../state/types.ts'
import type { UpdateJob } from '../../state/update-job.ts'
import type { MachineFacts } from '../../updates/facts.ts'

export type { Condition as AlarmCondition, Severity as AlarmSeverity } from '../../alarms/catalogue.ts'
export type { CertificateFacts } from '../../certificates/facts.ts'
export type {
  ConfigurationDocument,
  Problem,
  Vip,
  Pool,
  Listener,
  Member,
  Route,
  HealthCheck,
  Failover,
} from '../../config/schema/document.ts'
export type { Plan } from '../../config/change/plan.ts'
export type { LogLine } from '../../observe/log-line.ts'
export type { ListenerCounters, MemberCounters, MemberHealth } from '../../observe/counters.ts'
export type { MachineFacts } from '../../updates/facts.ts'
export type { UpdateJob, UpdateMachine, UpdateStep } from '../../state/update-job.ts'
export type { RouteExplanation as RouteTestView } from '../../proxy/control/explanation.ts'
export type { AuditEntry, UserRole } from '../../state/types.ts'

export interface ApiProblem {
  readonly type: string
  readonly title: string
  readonly status: number
  readonly detail: string
  /** Stable machine-readable code, such as `revision-conflict`, `invalid-document`, `no-quorum`. */
  readonly code: string
  /** Fields at fault, when the input was. */
  readonly problems?: readonly Problem[]
  /** Current revision, with `revision-conflict`. */
  readonly revision?: number
}

export interface SessionInfo {
  readonly user: { readonly name: string; readonly role: UserRole; readonly mustChangePassword: boolean }
  readonly csrfToken: string
  /** Bearer token with the same rights, for the CLI; only in the answers to POST /session and /session/password, and never
   *  for a browser (a request with `Origin` or `Sec-Fetch-Site`), which has the cookie. */
  readonly token?: string
  readonly expiresEpochMs: number
}

export interface ConfigView {
  readonly revision: number
  readonly hash: string
  readonly document: ConfigurationDocument
  readonly author: string
  readonly atEpochMs: number
  readonly comment: string
}
export interface RevisionSummary {
  readonly revision: number
  readonly hash: string
  readonly author: string
  readonly from: string
  readonly atEpochMs: number
  readonly comment: string
  readonly rolledBackTo: number | null
  /** One line per change, such as `pool web: member b added`. */
  readonly summary: readonly string[]
}
export type ChangeKind = 'added' | 'removed' | 'changed'
export interface Change {
  /** By names where there are any: `pools/web/members/b/port`. */
  readonly path: string
  readonly kind: ChangeKind
  /** JSON text of the old and the new value; absent when added or removed. */
  readonly before?: string
  readonly after?: string
  /** For people: `pool web: member b added`. */
  readonly text: string
}
export interface DiffView {
  readonly from: number
  readonly to: number
  readonly changes: readonly Change[]
  /** Unified diff of the two documents as YAML. */
  readonly unified: string
}
/** What a change would do to the traffic of this moment. */
export interface Effect {
  /** `address-gone`: a VIP that nobody answers for any more. `pool-empty`: no member is left that could serve. */
  readonly kind:
    | 'address-gone'
    | 'listener-closed'
    | 'listener-moved'
    | 'listener-full'
    | 'member-drains'
    | 'pool-empty'
  /** Its name; of members `pool/member`. */
  readonly object: string
  /** Clients that are there now are refused or cut off; else they notice nothing. */
  readonly isHard: boolean
  /** Open connections, of members requests in progress, as the nodes last told. */
  readonly connections: number
  /** After this time what has not ended is ended, milliseconds; null: it may go on as long as it takes. */
  readonly withinMs: number | null
  /** In English. */
  readonly text: string
}
export interface ValidateResult {
  readonly valid: boolean
  readonly problems: readonly Problem[]
  /** Against the current revision; empty when invalid. */
  readonly changes: readonly Change[]
  /** The worst first, at most 100; absent when there are none. */
  readonly effects?: readonly Effect[]
  /** When it was asked for and the document is valid. */
  readonly plan?: Plan
  /** The submitted document in its canonical form, when it was asked for and is valid. */
  readonly document?: ConfigurationDocument
}
/** What became of a haproxy.cfg, nginx.conf or keepalived.conf. */
export interface ImportView {
  readonly format: 'haproxy' | 'nginx' | 'keepalived'
  /** `skipped`: has no counterpart here. `differs`: not the same in every case. `needless`: done by itself here. */
  readonly notes: readonly {
    readonly kind: 'skipped' | 'differs' | 'needless'
    readonly line: number
    readonly text: string
    readonly why: string
    /** The file that has the line; absent: the text itself. */
    readonly file?: string
    /** An access rule was not translated, so what it guards refuses traffic. These notes come first. */
    readonly blocks?: boolean
  }[]
  /** What must be in the store before the document is applied, and where it was. */
  readonly certificates: readonly {
    readonly name: string
    readonly file: string
    readonly keyFile?: string
    readonly authority: boolean
  }[]
  readonly problems: readonly Problem[]
  /** The document; empty when there are problems. */
  readonly yaml: string
}
/** A change that is to be applied at a time, or was refused when it came. */
export interface ScheduleView {
  readonly id: string
  readonly author: string
  readonly from: string
  readonly atEpochMs: number
  readonly dueEpochMs: number
  readonly comment: string
  readonly baseRevision: number
  /** Against the current revision, with what others have changed since kept; at most 200. */
  readonly changes: readonly Change[]
  /** Why it would be refused if its time came now; empty: it would be applied. */
  readonly obstacle: string
  /** Why it was refused when its time came; empty: it waits. */
  readonly refusal: string
}
export interface ScheduleDetail extends ScheduleView {
  /** As it was scheduled, on top of `baseRevision`. */
  readonly document: ConfigurationDocument
}
export interface ApplyResult {
  readonly revision: number
  /** False: the document was identical to the current one and no revision was made. */
  readonly changed: boolean
  readonly changes: readonly Change[]
  /** Of a dry run: nothing was changed, and this is what would be. */
  readonly plan?: Plan
}
export interface JoinToken {
  /** `haechi1.` and base64url: cluster id, CA fingerprint, secret and consensus addresses. Shown once. */
  readonly token: string
  readonly role: 'node' | 'witness'
  readonly expiresEpochMs: number
}
/** A secret by which machines may join. */
export interface JoinSecretMade {
  readonly secret: string
  /** Of the node that they have to ask, `host:port`. */
  readonly address: string
  readonly untilEpochMs: number
}
export interface AuditView extends AuditEntry {}
/** Whether an address can become a VIP, as far as one node can tell. */
export interface VipAddressView {
  readonly node: string
  /** Networks of that node in which a VIP can be, such as `10.0.0.0/24`. */
  readonly networks: readonly { readonly interface: string; readonly network: string }[]
  /** Which has the address in its network, or empty. */
  readonly interface: string
  /**
   * Empty: nothing speaks against it. `member-address`: it is where the member `by` is. `own-address`: another one of this node's. `vip-address`: it is the VIP `by` already.
   * `no-network`: in none of this node's networks. `no-host`: it means the network, or everybody there. `taken`: a machine with the MAC address `by` has it.
   */
  readonly obstacle: '' | 'own-address' | 'member-address' | 'vip-address' | 'no-network' | 'no-host' | 'taken'
  readonly by: string
  /** The network was asked who has it; without CAP_NET_RAW it cannot be. */
  readonly asked: boolean
}
/** One probe of a server that need not be in the configuration. */
export interface TriedMemberView {
  readonly node: string
  readonly ok: boolean
  /** As a health check says it: `200 in 3 ms`, `connection refused`. */
  readonly detail: string
  readonly durationMs: number
}
/** What came of one request through a listener. */
export interface TestRequestView {
  /** Node that sent it. */
  readonly node: string
  readonly address: string
  readonly port: number
  /** A member answered, with whatever status; tcp: the connection stayed open. */
  readonly ok: boolean
  /** 0: there was no answer, or it is no HTTP. */
  readonly status: number
  /**
   * Why no member answered: an error code of the proxy (`no-member-available`, …), or `refused`, `unreachable`, `no-connection`, `no-answer`, `closed`,
   * `not-http`, `tls`, `failed`. Empty: one did.
   */
  readonly error: string
  /** Node whose proxy answered, or empty. */
  readonly answeredBy: string
  /** `pool/member` that answered, or empty. */
  readonly member: string
  /** To the head of the answer. */
  readonly durationMs: number
}

export interface UserView {
  readonly name: string
  readonly role: UserRole
  readonly mustChangePassword: boolean
  readonly secondFactor: boolean
}
export interface SecondFactorView {
  /** null: there is none. */
  readonly sinceEpochMs: number | null
  readonly recoveryCodesLeft: number
}
export interface SecondFactorOffer {
  /** Base32, for typing it in. */
  readonly secret: string
  /** `otpauth:`, for a QR code. */
  readonly uri: string
  /** To be sent back with a code of the app. */
  readonly offer: string
}
/** How users sign in through an OpenID provider. */
export interface ProviderSettings {
  /** What the button of the sign-in page says it is. */
  readonly label: string
  readonly issuer: string
  readonly clientId: string
  /** With spaces between them. */
  readonly scopes: string
  /** Claim that the user name is made of. */
  readonly nameClaim: string
  /** Claim with groups or roles; dots lead into objects. */
  readonly roleClaim: string
  /** Values of that claim which give a role. */
  readonly roles: Readonly<Record<UserRole, readonly string[]>>
  /** Role of everybody else; null: they are not let in. */
  readonly others: UserRole | null
  /** Of the certificate store, to trust instead of the system's; empty: none. */
  readonly authority: string
  /** The one address of the console that the provider sends people back to; empty: the one that they use. */
  readonly url: string
}
export interface ProviderView {
  readonly provider: ProviderSettings | null
  /** For If-Match: of the settings and the secret. */
  readonly version: string
  readonly hasSecret: boolean
  /** What has to be registered at the provider, behind the address of each console. */
  readonly redirectPath: string
}
export interface ProviderOffer {
  /** null: there is none. */
  readonly label: string | null
}
/** A session of a user. */
export interface SignInView {
  readonly id: string
  readonly user: string
  /** Address of the client. */
  readonly from: string
  /** That it was begun on. */
  readonly node: string
  /** Program and system, as far as they say: `Firefox, Linux`. */
  readonly client: string
  readonly atEpochMs: number
  readonly expiresEpochMs: number
  /** The one that asks. */
  readonly current: boolean
}
/** What a program signs in with, without its secret. */
export interface ApiTokenView {
  /** The second part of the token: `haechi_ID_…`. */
  readonly id: string
  readonly owner: string
  readonly name: string
  readonly role: UserRole
  readonly readOnly: boolean
  /** What it may be used for; empty: everything. */
  readonly topics: readonly string[]
  readonly createdBy: string
  readonly createdEpochMs: number
  /** null: never. */
  readonly expiresEpochMs: number | null
  /** Within the hour; null: not yet. */
  readonly lastUsedEpochMs: number | null
}
export interface ApiTokensView {
  readonly tokens: readonly ApiTokenView[]
  /** What a token can be confined to. */
  readonly topics: readonly string[]
}
export interface ApiTokenMade extends ApiTokenView {
  /** Shown once. */
  readonly token: string
}

/** What of a certificate in the store one version differs in from another. */
export interface CertificateVersion {
  /** Rises with every replacement; the entity tag. */
  readonly version: number
  readonly updatedEpochMs: number
  /** `soon`, `urgent`: expires within the warning times. */
  readonly state: 'ok' | 'soon' | 'urgent' | 'expired' | 'not-yet-valid'
  /** Of the first of a chain to expire, or the last of several authorities. */
  readonly notAfterEpochMs: number
  /** The certificate then its intermediates, or all authorities. */
  readonly certificates: readonly CertificateFacts[]
}
export interface CertificateView extends CertificateVersion {
  readonly name: string
  readonly kind: 'key-pair' | 'authority'
  readonly revocationLists: number
  /** When the oldest revocation list has to be replaced. */
  readonly revocationsNextUpdateEpochMs: number | null
  /** key-pair: fresh OCSP responses are fetched from the responder that the certificate names. */
  readonly ocspFetch: boolean
  /** The OCSP response that is stapled; `nextUpdateEpochMs` is null when it does not say. */
  readonly ocsp: { readonly thisUpdateEpochMs: number; readonly nextUpdateEpochMs: number | null } | null
  /** Fields of the configuration in force that name it, as JSON pointers; `/provider/authority`: the identity provider does. */
  readonly usedBy: readonly string[]
}
export interface CertificateDetail extends CertificateView {
  /** PEM: the chain, or the authorities. Never a key. */
  readonly pem: string
  /** PEM: revocation lists. */
  readonly revocations: string
  /** The version that this one has replaced: it is kept with its key and can be put back. Null: none. */
  readonly replaced: CertificateVersion | null
  /** Current problems, such as a missing root or revocation list. Absent from nodes of older versions. */
  readonly warnings?: readonly string[]
}
export interface CertificateResult {
  /** Of a dry run: as it would be, but `version` is that of the one in place (0: none), to be sent as If-Match with the change. */
  readonly certificate: CertificateView
  /** What an operator should know and may intend, a sentence each. */
  readonly warnings: readonly string[]
  /** Hosts that listeners serve, which the certificate before was for and none of the listener's is now; at most 100. `field`: the host of a route, or the listener, as JSON pointer. */
  readonly lostHosts: readonly { readonly host: string; readonly field: string }[]
  /** It ends before the one that it replaces. */
  readonly endsEarlier: boolean
  /** The version that it replaces is lost with its key: such are kept only once an upgrade from a version that did not is finished. */
  readonly isFinal: boolean
}
export interface LogBatch {
  readonly lines: readonly LogLine[]
  /** Lines that were left out, because more came than can be sent or read. */
  readonly dropped: number
}
/** What a backup changes, or would change. */
export interface RestoreView {
  readonly backup: {
    /** Version of the program. */
    readonly madeBy: string
    readonly clusterId: string
    readonly revision: number
    readonly atEpochMs: number
  }
  /** Of the configuration, against the one in force before. */
  readonly changes: readonly Change[]
  /** `kept`: the one that is there stays, and differs. */
  readonly certificates: readonly {
    readonly name: string
    readonly kind: 'key-pair' | 'authority'
    readonly action: 'added' | 'replaced' | 'kept' | 'same'
    readonly notAfterEpochMs: number
  }[]
  readonly users: readonly {
    readonly name: string
    readonly role: UserRole
    readonly action: 'added' | 'replaced' | 'kept' | 'same'
  }[]
  /** How users sign in through an identity provider; null: the backup has none. */
  readonly provider: 'added' | 'kept' | 'same' | null
  /** In force now. */
  readonly revision: number
  readonly applied: boolean
}
/** A certificate that needs attention. */
export interface ExpiringCertificate {
  readonly name: string
  readonly kind: 'key-pair' | 'authority'
  readonly state: 'soon' | 'urgent' | 'expired'
  readonly notAfterEpochMs: number
  /** The subject, or `revocation list`. */
  readonly what: string
}

/** A member's version, as it told this node when it last connected. */
export interface UpgradeNode {
  readonly id: string
  readonly role: 'node' | 'witness'
  /** Of the product; empty when it is not known. */
  readonly version: string
  /** Highest level of replicated commands that it understands; null when it is not known. */
  readonly commandLevel: number | null
  /** Protocols that it speaks; null when it is not known. */
  readonly protocols: { readonly min: number; readonly max: number } | null
  /** Protocol in use between it and this node; null without a connection, and for this node itself. */
  readonly protocol: number | null
  readonly connected: boolean
}
export interface UpgradeView {
  /** Level of replicated commands in use: what older members understand, too. */
  readonly level: number
  /** Level after the upgrade is finished; the same when there is nothing to finish. */
  readonly target: number
  /** `current`: nothing to finish. `ready`: every member understands `target`. `blocked`: see `blockers`. */
  readonly state: 'current' | 'ready' | 'blocked'
  /** Why the upgrade cannot be finished yet, one line each. */
  readonly blockers: readonly string[]
  readonly nodes: readonly UpgradeNode[]
}

/** BGP as one node has it. */
export interface BgpReport {
  /** Of BIRD; `off`: no router is for this node. */
  readonly state: 'off' | 'starting' | 'running' | 'failed'
  readonly error: string
  /** The node has taken its routes back, or is about to, as `bgp.nodes[].drain` says. */
  readonly draining: boolean
  /** Where other nodes on the same network can send packets of connections that routers have moved away from this one. */
  readonly takesStrayAt: readonly string[]
  /** Names of the VIPs that the routers are told of. */
  readonly announced: readonly string[]
  readonly routers: readonly {
    readonly name: string
    readonly address: string
    /** `established`, or how far the session is. */
    readonly state: string
    readonly bfd: 'up' | 'down' | 'none'
    /** VIP routes that the router has been given. */
    readonly routes: number
    readonly error: string
  }[]
}

/** What a node says is wrong with itself. */
export interface NodeTrouble {
  readonly condition: Condition
  readonly object: string
  readonly severity: Severity
  readonly detail: string
}
/** What the node that tells of alarms says to the others, so that the next one goes on from there. */
export interface NodeAlarms {
  /** `key`: condition/object. */
  readonly raised: readonly { readonly key: string; readonly sinceEpochMs: number }[]
  readonly told: readonly {
    readonly destination: string
    readonly alarms: readonly { readonly key: string; readonly stage: string }[]
    readonly last: AlarmAnswer | null
  }[]
}
/** What came of a message to a destination of alarms. */
export interface AlarmAnswer {
  readonly ok: boolean
  /** What the other side said, or why nothing reached it. */
  readonly text: string
  readonly atEpochMs: number
}
export interface AlarmView {
  readonly condition: Condition
  /** Which node, VIP, pool, certificate, destination; of members `pool/member`. */
  readonly object: string
  readonly severity: Severity
  /** What is known of it, may be empty. */
  readonly detail: string
  /** In English: what is wrong, and what to do next. */
  readonly title: string
  readonly next: string
  readonly sinceEpochMs: number
  /** Null as long as it lasts. */
  readonly clearedEpochMs: number | null
  readonly acknowledged: { readonly by: string; readonly atEpochMs: number; readonly comment: string } | null
  readonly silenced: boolean
}
export interface AlarmSilence {
  readonly id: string
  readonly condition: Condition
  /** Empty: of all objects. */
  readonly object: string
  readonly untilEpochMs: number
  readonly by: string
  readonly atEpochMs: number
  readonly comment: string
}
export interface AlarmsView {
  /** The worst first; at most 200. */
  readonly present: readonly AlarmView[]
  /** That are over, the newest first, as this node has seen them since its start; at most 200. */
  readonly recent: readonly AlarmView[]
  readonly silences: readonly AlarmSilence[]
  readonly destinations: readonly {
    readonly name: string
    readonly kind: 'webhook' | 'mail' | 'syslog'
    readonly to: string
    readonly minimumSeverity: Severity
    /** Null: it has not been told anything yet. */
    readonly last: AlarmAnswer | null
  }[]
  /** Who answers. */
  readonly node: string
  /** Node that tells the destinations; empty: nobody leads, and each node tells only that it has no quorum. */
  readonly teller: string
}
export interface AlarmTestResult {
  readonly ok: boolean
  /** What the destination said, or why nothing reached it. */
  readonly answer: string
  /** Node that sent it. */
  readonly node: string
}

/** Somebody who has the console open. */
export interface Person {
  readonly user: string
  /** One browser window, 8 hexadecimal digits: a user may have several. */
  readonly window: string
  /** Changes that are not applied yet; null: only looks on. */
  readonly draft: {
    /** That it is based on. */
    readonly revision: number
    readonly changes: number
    /** What they touch, such as `pools/web`; at most 5. */
    readonly parts: readonly string[]
  } | null
}

/** What a node tells the others about itself every second (gossip, ≤ 256 KiB). */
export interface NodeReport {
  readonly id: string
  readonly atEpochMs: number
  readonly startedEpochMs: number
  readonly revisionInForce: number
  /** Why it is not fully in force or not fit, or empty. */
  readonly degraded: string
  /** What is wrong with it, for alarms; older versions do not tell. */
  readonly troubles?: readonly NodeTrouble[]
  /** Of the node that tells the destinations of alarms. */
  readonly alarms?: NodeAlarms
  /** Who has the console open through it; older versions do not tell. At most 50. */
  readonly people?: readonly Person[]
  /** Its machine's releases; absent: it is no appliance. */
  readonly appliance?: MachineFacts
  readonly appliedIndex: number
  readonly vips: readonly {
    readonly name: string
    readonly address: string
    readonly state: string
    readonly sinceEpochMs: number
    readonly leaseRemainingMs: number
    readonly drain?: Omit<VipDrain, 'node'>
    readonly error: string
  }[]
  /** Absent without `bgp` in the configuration, and from older versions. */
  readonly bgp?: BgpReport
  /** Peers that it has heard from and how long ago, milliseconds: followers hardly hear each other or the witness. */
  readonly heard?: readonly { readonly id: string; readonly agoMs: number }[]
  /** Of listeners and members by node: only in the answer to `GET /nodes`, elsewhere empty (the overview has the sums). */
  readonly listeners: readonly ListenerCounters[]
  readonly members: readonly MemberCounters[]
  /** Circuit breakers of the pools that have one; older versions do not tell them. */
  readonly circuits?: readonly PoolCircuit[]
  /** Of pools that have had requests within the last half minute; older versions do not tell them. */
  readonly latencies?: readonly PoolLatency[]
  /** Whatever started the node starts it again when it ends; absent: not that anybody knew. */
  readonly restarts?: boolean
  /** Process id of the heart, the parent of all processes of the node. */
  readonly heartPid?: number
  readonly heartLoopGapMs: number
  /** Longest gap of the last minute, milliseconds; older versions do not tell it. */
  readonly heartLoopGapMaxMs?: number
  readonly heartResidentBytes: number
  readonly residentBytes: number
  readonly version: string
  /** SHA-256 over the replicated state at `appliedIndex`: equal on all nodes that applied the same entries. */
  readonly stateHash: string
}

/** A release on the machine of the answering node. */
export interface UpdateBundle {
  readonly version: string
  /** Of the whole file, hex. */
  readonly sha256: string
  readonly bytes: number
}
export interface UpdatesView {
  /** Why nothing can be uploaded to the answering node: its machine is no appliance, or its agent does not answer. Empty: it can. */
  readonly obstacle: string
  readonly bundle: UpdateBundle | null
  /** The rolling update that is under way, else the last one. */
  readonly job: UpdateJob | null
  /** Of all members. */
  readonly machines: readonly {
    readonly id: string
    readonly role: 'node' | 'witness'
    readonly reachable: boolean
    /** null: it is no appliance, or has not said anything yet. */
    readonly appliance: MachineFacts | null
  }[]
}

export interface PathView {
  /** Interface of the answering node; `main`: all that there are. */
  readonly name: string
  readonly address: string
  readonly up: boolean
  readonly lastHeardAgoMs: number
  readonly roundTripMs: number
}
export interface NodeView {
  readonly id: string
  readonly role: 'node' | 'witness'
  readonly address: string
  readonly apiAddress: string
  readonly voter: boolean
  readonly leader: boolean
  readonly self: boolean
  /** Heard from within the last 2 seconds. */
  readonly reachable: boolean
  readonly lastHeardAgoMs: number | null
  /** The networks over which the answering node and this one exchange heartbeats; absent for itself and for versions that do not tell. */
  readonly paths?: readonly PathView[]
  /** Absent while its storage works. `failing`: writes end with an error, as on a full disk. */
  readonly storage?: { readonly state: 'stalled' | 'failing'; readonly forMs: number }
  /** Leader's view of its log; null when unknown. */
  readonly matchIndex: number | null
  readonly report: NodeReport | null
}
/** A former holder that still serves established connections of a VIP. */
export interface VipDrain {
  readonly node: string
  readonly connections: number
  /** Until the connections that are left are reset. */
  readonly remainingMs: number
}
export interface VipView {
  readonly name: string
  readonly address: string
  readonly mode: string
  /** Which it moves with; absent: it is with the leader. */
  readonly group?: string
  /** Node id, or empty: nobody holds it. */
  readonly holder: string
  /** active-active: all nodes to which routers have a way. */
  readonly holders?: readonly string[]
  /** Absent when no node drains it. */
  readonly draining?: readonly VipDrain[]
  readonly sinceEpochMs: number
  readonly leaseRemainingMs: number
  readonly error: string
}
export interface ListenerView {
  readonly name: string
  readonly address: string
  readonly port: number
  /** Last port of a range. */
  readonly portEnd?: number
  readonly protocol: string
  readonly connections: number
  readonly requestsPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
  readonly errorsPerSecond: number
  /** `node: reason` for every node on which it does not listen. */
  readonly problems: readonly string[]
  /** Answers that the nodes made themselves and connections they ended, by error code, since the start of each; absent: none. */
  readonly errorsTotal?: Readonly<Record<string, number>>
  /** Routes that are being taken: the others are not. Absent: not known (or it has no routes). */
  readonly routes?: readonly RouteView[]
}
export interface RouteView {
  readonly name: string
  readonly requestsPerSecond: number
  readonly errorsPerSecond: number
}
export interface MemberView {
  readonly name: string
  readonly address: string
  readonly port: number
  readonly weight: number
  readonly health: MemberHealth
  readonly healthSinceEpochMs: number
  readonly lastProbe: string
  /** What it has of its weight now, below 1: it starts slowly, or is slower than the others. Absent: all of it. */
  readonly weightFactor?: number
  readonly active: number
  readonly requestsPerSecond: number
  readonly errorsPerSecond: number
}
/** A configured member with a DNS name. The members that it expands to are named `member@address`. */
export interface DiscoveryView {
  readonly member: string
  /** The DNS name. */
  readonly name: string
  /** `pending`: not looked up yet. `failing`: see `error`; the last addresses stay in use. */
  readonly state: 'pending' | 'ok' | 'failing'
  /** How many members it expands to. */
  readonly members: number
  readonly error: string
}
export interface PoolView {
  readonly name: string
  readonly balance: string
  readonly requestsPerSecond: number
  readonly active: number
  readonly up: number
  /** Circuit breaker on the node that takes the traffic; `none`: the pool has no circuit breaker, or nothing is known. */
  readonly circuit: PoolCircuit['state'] | 'none'
  /** Time to the first byte of answers within the last half minute, on the node that takes the traffic; null: there were none. */
  readonly latency: { readonly p50Ms: number; readonly p90Ms: number; readonly p99Ms: number } | null
  readonly members: readonly MemberView[]
  /** Absent: no member has a DNS name. */
  readonly discovery?: readonly DiscoveryView[]
}
/** One second of the whole cluster. */
export interface TrafficPoint {
  readonly atEpochMs: number
  readonly requestsPerSecond: number
  readonly errorsPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
  readonly connections: number
}
/**
 * What one node has recorded of a series: `cluster`, `node` (that node itself), `listener/NAME` or `pool/NAME`. Of the cluster, listeners and pools it is
 * what the overview of that node said.
 */
export interface HistoryView {
  readonly series: string
  /** Node that recorded it, and answers. */
  readonly node: string
  /** When its data begin; null: there are none. */
  readonly sinceEpochMs: number | null
  readonly fromEpochMs: number
  /** Milliseconds from one value to the next. */
  readonly stepMs: number
  /**
   * By quantity a value for each step; null: a gap. Averages: `requestsPerSecond`, `errorsPerSecond`, `bytesInPerSecond`, `bytesOutPerSecond`, `leader` (share of
   * the time), `vips`, `processors`. Maxima: `connections`, `active`, `p50Ms`, `p90Ms`, `p99Ms`, `residentBytes`, `heartLoopGapMs`. Minimum: `leaseMs`.
   */
  readonly values: Readonly<Record<string, readonly (number | null)[]>>
}
/** One client that persistence keeps on a member. */
export interface SessionEntryView {
  readonly key: string
  readonly pool: string
  /** `source`, `app-cookie` or `header`. */
  readonly type: string
  /** Address of the client (IPv6: its network); of cookies and header fields a hash of 16 hexadecimal digits. */
  readonly client: string
  readonly member: string
  /** By this node's table; null when it has none, 0 when the entry has expired there. */
  readonly remainingMs: number | null
}
export interface SessionEntriesView {
  readonly entries: readonly SessionEntryView[]
  /** For `after`, to go on; null: that was all. */
  readonly next: number | null
  /** Entries in the whole table. */
  readonly total: number
}
export interface SessionPurgeView {
  readonly removed: number
}
/** `failover.pair`: what a node of a pair does while the other one is silent. */
export interface PairView {
  /** `alone`: it answers for the VIPs without a majority. `asking`: it finds out whether it may. `together`: it does not. */
  readonly state: 'together' | 'asking' | 'alone'
  /** Why it does not take the VIPs, or empty. */
  readonly obstacle: string
}
/** `failover.dynamicQuorum`: the cluster has an anchor node, without which no leader is elected. */
export interface DynamicQuorumView {
  /** `anchored`: it survives another failure. `alone`: it serves without a majority. `blocked`: it is unreachable. */
  readonly state: 'anchored' | 'alone' | 'blocked'
  readonly anchor: string
}
export interface QuorumOverrideResult {
  readonly node: string
  readonly audited: boolean
}
/** An election begins after `minElectionMs` to `maxElectionMs` of silence. */
export interface TimingView {
  readonly profile: 'balanced' | 'fast' | 'wan'
  readonly heartbeatMs: number
  readonly minElectionMs: number
  readonly maxElectionMs: number
  readonly leaseMs: number
}

/** `hand-over`: planned, there and back. The others strike the node that holds the VIP: its data plane, or all of it. */
export type DrillKind = 'hand-over' | 'data-plane-kill' | 'data-plane-freeze' | 'service-kill'
/** `struck`: the fault, or that a hand-over was asked for. `silent`: the last answer before the blackout. `taken-over`: `node` has the VIP. `served`: the
 *  first answer after it. `returned`: `node` is fit again. */
export type DrillMoment = 'struck' | 'silent' | 'taken-over' | 'served' | 'returned'
/** What came of a drill, as another node than the one that was struck saw it. Durations and instants of the timeline in milliseconds. */
export interface DrillReport {
  readonly kind: 'haechi-drill'
  readonly id: string
  readonly drill: DrillKind
  readonly clusterId: string
  readonly atEpochMs: number
  /** User who asked for it. */
  readonly by: string
  readonly version: string
  readonly vip: string
  readonly listener: string
  /** Node that held the VIP. */
  readonly holder: string
  /** Node that measured. */
  readonly observer: string
  /** Why there are no figures, or empty. */
  readonly problem: string
  /** Longest time without an answer; of a hand-over the worse one of both ways. Null: it was not measured. */
  readonly blackoutMs: number | null
  /** How long the former holder still claimed the VIP after the observer had taken it over. Null: nothing can be seen of that (loopback, or a third node took over). */
  readonly dualHolderMs: number | null
  /** Of the observer's own requests, one every 10 ms. */
  readonly asked: number
  readonly unanswered: number
  /** Requests that the nodes answered with an error of their own, by their counters. */
  readonly failed: number
  /** Requests that were under way on the holder, by its last report before the fault: as many are lost at most. Null for a hand-over. */
  readonly underWay: number | null
  /** Entries of the session table before, and how many of them were there with the same member afterwards. */
  readonly sessions: { readonly before: number; readonly kept: number }
  /** From the fault on. */
  readonly timeline: readonly { readonly atMs: number; readonly what: DrillMoment; readonly node: string }[]
}
export interface DrillsView {
  readonly drills: readonly {
    readonly drill: DrillKind
    readonly what: string
    readonly traffic: string
    /** Why it cannot begin now, a sentence each. */ readonly obstacles: readonly string[]
  }[]
  readonly running: {
    readonly id: string
    readonly drill: DrillKind
    readonly by: string
    readonly holder: string
    readonly observer: string
    readonly startedEpochMs: number
    /** Null until the fault. */
    readonly struckEpochMs: number | null
  } | null
  /** The newest first, at most 50. */
  readonly reports: readonly DrillReport[]
}
export interface DrillStarted {
  readonly id: string
}
export interface ClusterOverview {
  readonly clusterId: string
  readonly self: string
  readonly atEpochMs: number
  readonly revision: number
  readonly leader: string
  readonly term: number
  /** False when this node knows no leader, or leads without a majority: changes are refused, reads may be stale. */
  readonly quorum: boolean
  /** Absent with the normal quorum. */
  readonly dynamicQuorum?: DynamicQuorumView
  /** By which the members watch each other, milliseconds; absent until the heart has spoken. */
  readonly timing?: TimingView
  /** Absent: all is well, or it is not configured. */
  readonly pair?: PairView
  readonly nodes: readonly NodeView[]
  readonly vips: readonly VipView[]
  readonly listeners: readonly ListenerView[]
  readonly pools: readonly PoolView[]
  /** Certificates that expire soon or have expired, the most urgent first; at most 50. Absent: none. */
  readonly expiring?: readonly ExpiringCertificate[]
  /** Last 5 minutes, oldest first. In live messages only the newest point. */
  readonly traffic: readonly TrafficPoint[]
}
/** What a browser says over the live connection: who is there, for the others. */
export type LiveNotice = { readonly type: 'present' } & Pick<Person, 'window' | 'draft'>
export type LiveMessage =
  | { readonly type: 'overview'; readonly overview: ClusterOverview }
  /** With `?changes=true`: all but listeners and pools that are as they were. The revision is that of the message before. */
  | { readonly type: 'changes'; readonly overview: ClusterOverview }
  | { readonly type: 'revision'; readonly revision: number; readonly author: string; readonly comment: string }
  /** With this the session can go on at another node's console when this node is gone (POST /session/continue): for 90 s, from the same address. */
  | { readonly type: 'pass'; readonly pass: string }
  /** The session has ended; sign in again. */
  | { readonly type: 'signed-out' }

/** What `GET /events` tells: each type with its data. `gone`: the thing is no more; of an alarm, that it is over. */
export interface EventData {
  readonly revision: {
    readonly revision: number
    readonly author: string
    readonly comment: string
    readonly atEpochMs: number
    readonly rolledBackTo: number | null
  }
  readonly node: {
    readonly id: string
    readonly role: 'node' | 'witness'
    readonly reachable: boolean
    readonly leader: boolean
    readonly gone?: true
  }
  /** `holders`: nodes that answer for it. */
  readonly vip: {
    readonly name: string
    readonly address: string
    readonly holders: readonly string[]
    readonly error: string
    readonly gone?: true
  }
  readonly member: {
    readonly pool: string
    readonly name: string
    readonly health: MemberHealth
    readonly sinceEpochMs: number
    readonly gone?: true
  }
  readonly alarm: Pick<
    AlarmView,
    'condition' | 'object' | 'severity' | 'title' | 'next' | 'sinceEpochMs' | 'silenced'
  > & { readonly acknowledged: boolean; readonly gone?: true }
  /** Everything has been told once; what follows are changes. */
  readonly ready: { readonly revision: number }
}
export type EventType = keyof EventData
