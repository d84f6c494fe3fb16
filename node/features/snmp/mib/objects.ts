/**
 * The objects of HAECHI-MIB. Both the agent and the MIB's text are derived from these lists. The position of a group,
 * column, enumeration label or notification is its number, so new entries go at the end.
 */
import type { AlarmView } from '../../../operations/alarms/schemas.ts'
import type { ListenerCounters, MemberCounters, ServiceCounters } from '../../../observe/counters.ts'
import type {
  ClusterOverview,
  ListenerView,
  MemberView,
  NodeView,
  PoolView,
  VipView,
} from '../../../observe/schemas.ts'

/** Below `experimental`, because the project has no enterprise number. */
export const rootOid: readonly number[] = [1, 3, 6, 1, 3, 42324]
/** Two keys of this length fit into the 128 sub-identifiers of an OID. */
export const maxKeyLength = 48

/** A list is an enumeration. */
export type Syntax = 'HaechiText' | 'Gauge32' | 'Counter64' | 'TruthValue' | readonly string[]
/** Undefined is 0: the node has not counted anything yet. */
export type Reading = string | number | boolean | undefined
type Column<Row> = readonly [name: string, syntax: Syntax, description: string, read: (row: Row) => Reading]

export interface Group<Row = never> {
  readonly name: string
  /** The parts of a table's index. Scalars have none. */
  readonly keys: readonly string[]
  readonly columns: readonly Column<Row>[]
}

interface Counted<View, Counters> {
  readonly view: View
  readonly own: Counters | undefined
}

const text = 'HaechiText'
export const holdersOf = ({ holder, holders }: VipView): string => holders?.join(', ') ?? holder

export const cluster: Group<{ readonly view: ClusterOverview; readonly alarmCount: number }> = {
  name: 'Cluster',
  keys: [],
  columns: [
    ['Id', text, 'The id of the cluster.', ({ view }) => view.clusterId],
    ['LocalNode', text, 'The node that responds.', ({ view }) => view.self],
    ['Leader', text, 'The leader; empty if there is none.', ({ view }) => view.leader],
    ['Quorum', 'TruthValue', 'Whether this node is part of a majority.', ({ view }) => view.quorum],
    ['Revision', 'Gauge32', 'The revision of the configuration.', ({ view }) => view.revision],
    [
      'Traffic',
      ['served', 'impaired', 'down', 'unknown', 'idle'],
      'Whether traffic is served.',
      ({ view }) => view.state?.traffic.state,
    ],
    [
      'Redundancy',
      ['redundant', 'reduced', 'lost', 'none'],
      'Whether the cluster would survive a node failure.',
      ({ view }) => view.state?.redundancy.state,
    ],
    ['Alarms', 'Gauge32', 'The number of active alarms.', ({ alarmCount }) => alarmCount],
    [
      'Findings',
      'Gauge32',
      'The number of findings. One cause counts once.',
      ({ view }) => Object.values(view.findingCounts ?? {}).reduce((sum, count) => sum + count, 0),
    ],
    [
      'FirstFinding',
      text,
      'The most severe finding; empty if there is none.',
      ({ view }) => view.findings?.[0]?.cause ?? '',
    ],
  ],
}

export const nodes: Group<NodeView> = {
  name: 'Node',
  keys: ['Name'],
  columns: [
    ['Name', text, 'The name of the node.', ({ id }) => id],
    ['Role', ['node', 'witness'], 'A witness votes, but serves no traffic.', ({ role }) => role],
    ['Reachable', 'TruthValue', 'Whether the node is reachable.', ({ reachable }) => reachable],
    ['Version', text, 'Its version; empty if unknown.', ({ report }) => report?.version ?? ''],
    ['Problem', text, 'Why the node is degraded; otherwise empty.', ({ report }) => report?.degraded ?? ''],
  ],
}

export const vips: Group<{ readonly view: VipView; readonly self: string }> = {
  name: 'Vip',
  keys: ['Name'],
  columns: [
    ['Name', text, 'The name of the VIP.', ({ view }) => view.name],
    ['Address', text, 'Its IP address.', ({ view }) => view.address],
    ['Holder', text, 'The nodes that hold it, separated by commas.', ({ view }) => holdersOf(view)],
    [
      'HeldHere',
      'TruthValue',
      'Whether this node holds it.',
      ({ view, self }) => (view.holders ?? [view.holder]).includes(self),
    ],
  ],
}

export const listeners: Group<Counted<ListenerView, ListenerCounters>> = {
  name: 'Listener',
  keys: ['Name'],
  columns: [
    ['Name', text, 'The name of the listener.', ({ view }) => view.name],
    ['Address', text, 'Its IP address.', ({ view }) => view.address],
    ['Port', 'Gauge32', 'Its port, or the first of a range.', ({ view }) => view.port],
    ['Protocol', text, 'Its protocol.', ({ view }) => view.protocol],
    [
      'State',
      ['ok', 'failing'],
      'failing: a node reports a problem with it.',
      ({ view }) => (view.problems.length === 0 ? 'ok' : 'failing'),
    ],
    ['Active', 'Gauge32', 'Open client connections on this node.', ({ own }) => own?.connections],
    ['Connections', 'Counter64', 'Connections that this node accepted.', ({ own }) => own?.connectionsTotal],
    ['Requests', 'Counter64', 'Requests that this node received.', ({ own }) => own?.requestsTotal],
    ['InOctets', 'Counter64', 'Bytes from clients to this node.', ({ own }) => own?.bytesInTotal],
    ['OutOctets', 'Counter64', 'Bytes from this node to clients.', ({ own }) => own?.bytesOutTotal],
    ...[1, 2, 3, 4, 5].map((digit): Column<Counted<ListenerView, ListenerCounters>> => [
      `Responses${digit}xx`,
      'Counter64',
      `Responses of this node with a ${digit}xx status.`,
      ({ own }) => own?.responsesTotal[digit - 1],
    ]),
  ],
}

function poolState({ up, members }: PoolView): string {
  if (up === 0) return 'down'
  return members.some(({ health, standby }) => (health === 'down' && standby !== true) || health === 'ejected')
    ? 'degraded'
    : 'up'
}

export const pools: Group<Counted<PoolView, ServiceCounters>> = {
  name: 'Pool',
  keys: ['Name'],
  columns: [
    ['Name', text, 'The name of the pool.', ({ view }) => view.name],
    [
      'State',
      ['up', 'degraded', 'down'],
      'degraded: a member is down or ejected. down: none is up.',
      ({ view }) => poolState(view),
    ],
    ['Members', 'Gauge32', 'The number of members.', ({ view }) => view.members.length],
    ['MembersUp', 'Gauge32', 'The number of members that are up.', ({ view }) => view.up],
    ['Requests', 'Counter64', 'Requests and sessions that this node completed.', ({ own }) => own?.requestsTotal],
    ['ServerErrors', 'Counter64', 'Those that failed on the server side.', ({ own }) => own?.serverErrorsTotal],
  ],
}

export const members: Group<Counted<MemberView, MemberCounters> & { readonly pool: string }> = {
  name: 'Member',
  keys: ['Pool', 'Name'],
  columns: [
    ['Pool', text, 'The name of the pool.', ({ pool }) => pool],
    ['Name', text, 'The name of the member.', ({ view }) => view.name],
    ['Address', text, 'Its address.', ({ view }) => view.address],
    ['Port', 'Gauge32', 'Its port.', ({ view }) => view.port],
    ['State', ['up', 'down', 'draining', 'disabled', 'ejected', 'checking'], 'Its health.', ({ view }) => view.health],
    ['Active', 'Gauge32', 'Requests in flight, or connections, from this node.', ({ own }) => own?.active],
    ['Requests', 'Counter64', 'Requests from this node.', ({ own }) => own?.requestsTotal],
    ['Errors', 'Counter64', 'Failed attempts from this node.', ({ own }) => own?.errorsTotal],
    ['ConnectFailures', 'Counter64', 'Failed connections from this node.', ({ own }) => own?.connectFailuresTotal],
  ],
}

export const alarms: Group<AlarmView> = {
  name: 'Alarm',
  keys: ['Condition', 'Object'],
  columns: [
    ['Condition', text, 'The condition, such as member-down.', ({ condition }) => condition],
    ['Object', text, 'The object that the alarm is about.', ({ object }) => object],
    ['Severity', ['info', 'warning', 'critical'], 'Its severity.', ({ severity }) => severity],
    ['Title', text, 'A summary in English.', ({ title }) => title],
  ],
}

export const groups: readonly Group[] = [cluster, nodes, vips, listeners, pools, members, alarms]

/** Each carries all columns of one row. */
export const notifications = [
  { name: 'AlarmRaised', group: alarms, description: 'An alarm has begun, or its severity has changed.' },
  { name: 'AlarmCleared', group: alarms, description: 'An alarm has ended.' },
  { name: 'VipMoved', group: vips, description: 'A VIP has another holder.' },
] as const

/** The OID of the column at this position in `columns`. In a table, the keys come first. */
export function columnOid(group: Group, position: number): number[] {
  const entry = group.keys.length === 0 ? [] : [1]
  return [...rootOid, 1, groups.indexOf(group) + 1, ...entry, group.keys.length + position + 1]
}
