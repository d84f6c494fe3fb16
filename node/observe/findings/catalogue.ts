/** The alarm conditions, with their delays and English notification texts. The console has its own texts. */
import { type Condition, conditions, severities, type Severity } from '../conditions.ts'

export { type Condition, conditions, severities, type Severity }

interface Entry {
  /** How long the condition must last before the alarm is raised. */
  readonly raiseMs: number
  /** How long the condition must be absent before the alarm is resolved, so that flapping causes only one alarm. */
  readonly clearMs: number
  /** `object` names the affected node, pool or other object. `detail` may be empty. */
  readonly title: (object: string, detail: string) => string
  /** Advice to the operator on how to handle the alarm. */
  readonly next: string
}

const because = (detail: string): string => (detail === '' ? '' : `: ${detail}`)

/** The definition of each alarm. Delays are short where the source (health checks, leases) already has its own. */
export const catalogue: Readonly<Record<Condition, Entry>> = {
  'no-quorum': {
    raiseMs: 15_000,
    clearMs: 30_000,
    title: (object, detail) => `Node ${object} has no quorum${because(detail)}`,
    next: 'Changes are refused, and VIPs may have no holder. Bring back enough nodes for a majority, or check the network between them.',
  },
  'witness-gone': {
    raiseMs: 30_000,
    clearMs: 60_000,
    title: (object) => `Witness ${object} is unreachable`,
    next: 'If a node fails now, the cluster loses its quorum. Check its power, its network and the haechi service.',
  },
  'node-gone': {
    raiseMs: 10_000,
    clearMs: 60_000,
    title: (object) => `Node ${object} is unreachable`,
    next: 'Another node serves. Check its power, its network and the haechi service.',
  },
  'node-lagging': {
    raiseMs: 60_000,
    clearMs: 60_000,
    title: (object, detail) => `Node ${object} lags behind the cluster${because(detail)}`,
    next: 'If it takes over now it serves an older configuration. Check its disk and its network, and look at its log.',
  },
  'node-degraded': {
    raiseMs: 30_000,
    clearMs: 60_000,
    title: (object, detail) => `Node ${object} is degraded${because(detail)}`,
    next: 'Parts that are not affected keep working. The node recovers automatically when the cause is fixed.',
  },
  'gateway-down': {
    raiseMs: 4000,
    clearMs: 30_000,
    title: (object, detail) => `Node ${object} does not reach a gateway or tracked address${because(detail)}`,
    next: 'Check its cable, switch port and VLAN. If all nodes report it, check the gateway.',
  },
  'packet-loss': {
    raiseMs: 2000,
    clearMs: 30_000,
    title: (object, detail) => `Node ${object} loses packets${because(detail)}`,
    next: 'Check its cable and switch port. If all nodes report it, check the gateway and its rate limits.',
  },
  'node-fault': {
    raiseMs: 2000,
    clearMs: 30_000,
    title: (object, detail) => `Node ${object} cannot serve all that another node can${because(detail)}`,
    next: 'Fix the cause before you hand VIPs over to it.',
  },
  'network-down': {
    raiseMs: 4000,
    clearMs: 30_000,
    title: (object, detail) => `A network of node ${object} is down${because(detail)}`,
    next: 'Check the cables and switch ports at both ends.',
  },
  'workers-missing': {
    raiseMs: 0,
    clearMs: 60_000,
    title: (object, detail) => `Proxy workers are missing on node ${object}${because(detail)}`,
    next: 'Check its log for the reason. If the workers do not return, restart the node.',
  },
  'fence-missing': {
    raiseMs: 10_000,
    clearMs: 60_000,
    title: (object, detail) => `Node ${object} has no fence and cannot hold VIPs${because(detail)}`,
    next: 'It cannot take over. Give the haechi service its capabilities and a kernel with nf_tables, and keep other programs away from its table.',
  },
  'disk-full': {
    raiseMs: 30_000,
    clearMs: 300_000,
    title: (object, detail) => `The disk of node ${object} is nearly full${because(detail)}`,
    next: 'Without space the node cannot take part in changes. Free some in the file system of its data directory.',
  },
  'node-overloaded': {
    raiseMs: 30_000,
    clearMs: 60_000,
    title: (object, detail) => `Node ${object} is overloaded${because(detail)}`,
    next: 'Clients wait longer. Give it more cores, workers or CPU quota, or spread the traffic over more nodes.',
  },
  'memory-low': {
    raiseMs: 0,
    clearMs: 300_000,
    title: (object, detail) => `Node ${object} is low on memory${because(detail)}`,
    next: 'Give it more memory, or reduce its workers, cache size or connection limits.',
  },
  'storage-failing': {
    raiseMs: 3000,
    clearMs: 60_000,
    title: (object, detail) => `Node ${object} cannot write to its storage${because(detail)}`,
    next: 'Traffic goes on, but changes and session replication may be frozen. Check its disk and the free space.',
  },
  'clock-unsynchronized': {
    raiseMs: 120_000,
    clearMs: 30_000,
    title: (object, detail) => `The clock of ${object} is not synchronized${because(detail)}`,
    next: 'Check its time servers on the System page, and that UDP port 123 is open to them.',
  },
  'clock-off': {
    raiseMs: 60_000,
    clearMs: 120_000,
    title: (object, detail) =>
      `The clock of ${object.includes(' ') ? 'one of the nodes ' : 'node '}${object} is off${because(detail)}`,
    next: 'Certificates and sessions may expire at the wrong time, and log timestamps will not match. Check time synchronisation (NTP) on the nodes.',
  },
  'vip-unheld': {
    raiseMs: 10_000,
    clearMs: 30_000,
    title: (object, detail) => `No node holds VIP ${object}${because(detail)}`,
    next: 'Clients cannot reach it. Check that a node is ready and that its interface is up.',
  },
  'foreign-claim': {
    raiseMs: 0,
    clearMs: 300_000,
    title: (object, detail) => `Another machine claims the address of VIP ${object}${because(detail)}`,
    next: 'Clients may reach that machine instead. Find it by its MAC address and remove the address from it.',
  },
  'pool-empty': {
    raiseMs: 3000,
    clearMs: 30_000,
    title: (object, detail) => `Pool ${object} has no healthy members${because(detail)}`,
    next: 'Requests to it get a 503 response, unless slow members still serve them. Check the servers and the health check.',
  },
  'member-down': {
    raiseMs: 10_000,
    clearMs: 60_000,
    title: (object, detail) => `Member ${object} is down${because(detail)}`,
    next: 'The other members take its traffic. Check the server.',
  },
  'pool-errors': {
    raiseMs: 10_000,
    clearMs: 60_000,
    title: (object, detail) => `Pool ${object} has a high error rate${because(detail)}`,
    next: 'If only some members fail, drain them. Check their logs and recent deployments.',
  },
  'listener-errors': {
    raiseMs: 10_000,
    clearMs: 60_000,
    title: (object, detail) => `Listener ${object} has a high error rate${because(detail)}`,
    next: 'Check its error codes, routes and pools.',
  },
  // The long delay ignores a single slow burst, which stays in the latency percentile for 30 s.
  'pool-latency': {
    raiseMs: 45_000,
    clearMs: 60_000,
    title: (object, detail) => `Pool ${object} has high latency${because(detail)}`,
    next: 'Check the load of its members and the queue of the pool.',
  },
  'listener-latency': {
    raiseMs: 45_000,
    clearMs: 60_000,
    title: (object, detail) => `Listener ${object} has high latency${because(detail)}`,
    next: 'Check the latency and the queues of its pools.',
  },
  'discovery-failing': {
    raiseMs: 15_000,
    clearMs: 60_000,
    title: (object, detail) => `Member discovery for ${object} is failing${because(detail)}`,
    next: 'The last known addresses stay in use, unless a Consul intention denies access. Check the DNS records or the source, and that the leader reaches it.',
  },
  'certificate-expiring': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Certificate ${object} expires soon${because(detail)}`,
    next: 'Replace it with a renewed certificate; no connection is interrupted.',
  },
  'certificate-expired': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Certificate ${object} has expired${because(detail)}`,
    next: 'Clients reject it. Replace it with a new certificate.',
  },
  'acme-failing': {
    raiseMs: 60_000,
    clearMs: 10_000,
    title: (object, detail) => `Certificate ${object} cannot be obtained by ACME${because(detail)}`,
    next: 'The current certificate, if any, stays in use. Fix the cause, then run haechi acme renew or wait for the next attempt.',
  },
  'kubernetes-failing': {
    raiseMs: 30_000,
    clearMs: 30_000,
    title: (object, detail) => `The Kubernetes controller of ${object} is failing${because(detail)}`,
    next: 'The last configuration stays active. Check the API server, the credentials and their permissions.',
  },
  'kubernetes-refused': {
    raiseMs: 60_000,
    clearMs: 30_000,
    title: (object, detail) => `Kubernetes objects of ${object} are refused${because(detail)}`,
    next: 'See the reasons on the Kubernetes page, and correct the objects.',
  },
  'syslog-failing': {
    raiseMs: 30_000,
    clearMs: 30_000,
    title: (object, detail) => `Syslog forwarding ${object} is failing${because(detail)}`,
    next: 'Check the collector and the network. Audit entries are sent when it is back.',
  },
  'backup-failing': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Scheduled backup ${object} has failed${because(detail)}`,
    next: 'Fix the cause, then check with haechi backups run or wait for the next attempt.',
  },
  'monitor-failing': {
    raiseMs: 5000,
    clearMs: 10_000,
    title: (object, detail) => `Monitor ${object} reports a problem${because(detail)}`,
    next: 'Clients may be affected even if all members are healthy. Fix the cause, then check with haechi monitor run.',
  },
  'script-failed': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Requests fail in script ${object}${because(detail)}`,
    next: 'These requests get 500. Fix the script, or roll the change back.',
  },
  'destination-failing': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Notifications to ${object} are failing${because(detail)}`,
    next: 'The alarms that it missed are in this list. Check its address and the network, then send it a test.',
  },
  'schedule-refused': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `The scheduled change ${object} was not applied${because(detail)}`,
    next: 'Load it into the draft (console: Revisions), review it against later changes and apply it. Then remove the scheduled change there, or with haechi schedule cancel.',
  },
  'change-failed': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `The change in revision ${object} failed${because(detail)}`,
    next: 'If it was not rolled back, correct it. Then dismiss the alarm in the console, or with haechi config dismiss.',
  },
  'release-given-up': {
    raiseMs: 0,
    clearMs: 0,
    title: (object, detail) => `Node ${object} was rolled back to its previous release${because(detail)}`,
    next: 'The node is serving. Check its log for the reason, then update it again. The alarm stays active until then and can be acknowledged.',
  },
}

export const atLeast = (severity: Severity, minimum: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(minimum)

/** Checks a condition name from another node, whose version may know other conditions. */
export const isCondition = (text: unknown): text is Condition =>
  typeof text === 'string' && Object.hasOwn(catalogue, text)
