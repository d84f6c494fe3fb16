/** The status of the controllers. The leader stores it as replicated records, so every node can report it. */
import { about, clauses } from '../../../../../messages/en/common.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import { coded, messageAt, textOf, type Message } from '../../../../../messages/message.ts'
import { controllersOf } from '../../../../config/change/managed.ts'
import type { Page } from '../../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../../observe/report.ts'
import { states, type ControllerStatus, type KubernetesStatus } from '../../api-schemas.ts'
import { recordLimits, type StoredRecord } from '../../../../state/records.ts'
import type { ClusterState } from '../../../../state/machine/state.ts'
import type { Outcome } from '../model/plan.ts'

const maxProblems = 100
const maxReasons = 3

export type StatusSource = Pick<ClusterState, 'document' | 'records'>

export const statusKey = (connection: string): string => `status/${connection}`

/** The first few distinct reasons of an outcome, as one message. */
export const reasonOf = ({ reasons }: Outcome): Message =>
  clauses([...new Map(reasons.map((reason) => [textOf(reason), reason])).values()].slice(0, maxReasons))

/** Lists as many problems as fit into a record, at most 100. Refused and outdated objects have priority. */
export function statusOf(
  connection: string,
  outcomes: readonly Outcome[],
  notes: readonly Message[] = [],
): ControllerStatus {
  const [services, ingresses] = [noCounts(), noCounts()]
  const counts: Record<string, typeof services> = { Service: services, Ingress: ingresses }
  for (const { kind, state } of outcomes) (counts[kind] ??= noCounts())[state]++
  const problems: ControllerStatus['problems'][number][] = []
  let room = recordLimits.value / 2
  for (const outcome of outcomes.toSorted((a, b) => Number(a.state === 'partial') - Number(b.state === 'partial'))) {
    const { kind, state, object } = outcome
    if (state === 'served') continue
    const { namespace = '', name } = object.metadata
    const problem = { kind, namespace, name, state, ...coded('reason', reasonOf(outcome)) }
    room -= JSON.stringify(problem).length
    if (room <= 0 || problems.length === maxProblems) break
    problems.push(problem)
  }
  const kinds = Object.entries(counts).map(([kind, byState]) => ({ kind, ...byState }))
  const notices = notes.map((note) => coded('text', note))
  return { connection, error: '', services, ingresses, kinds, notices, problems }
}

export const countsByKind = ({
  kinds,
  services,
  ingresses,
}: ControllerStatus): NonNullable<ControllerStatus['kinds']> =>
  kinds ?? [
    { kind: 'Service', ...services },
    { kind: 'Ingress', ...ingresses },
  ]

const noCounts = (): Record<Outcome['state'], number> => ({ served: 0, partial: 0, outdated: 0, refused: 0 })

export function withError(status: ControllerStatus, error: Message | string | undefined): ControllerStatus {
  const { error: _text, errorCoded: _message, ...rest } = status
  return { ...rest, ...coded('error', error) }
}

const parsedStatuses = new WeakMap<StoredRecord, ControllerStatus>()

/** What the leader last stored for a controller. */
export function storedStatus(state: StatusSource, connection: string): ControllerStatus {
  const record = state.records('kubernetes').entries.get(statusKey(connection))
  if (record === undefined) return withError(statusOf(connection, []), kubernetesMessages.notListed())
  return parsedStatuses.getOrInsertComputed(record, () => JSON.parse(record.value) as ControllerStatus)
}

export const kubernetesStatus = (state: StatusSource): KubernetesStatus => ({
  controllers: controllersOf(state.document).map((connection) => storedStatus(state, connection)),
})

/** At most two alarms per controller, however many objects have problems. */
export function kubernetesTroubles(state: StatusSource): NodeTrouble[] {
  const troubles: NodeTrouble[] = []
  for (const status of kubernetesStatus(state).controllers) {
    const add = (condition: NodeTrouble['condition'], detail: Message | string): void => {
      troubles.push({ condition, object: status.connection, severity: 'warning', ...coded('detail', detail) })
    }
    if (status.error !== '') add('kubernetes-failing', messageAt(status, 'error'))
    const total = countsByKind(status).reduce((sum, { refused, outdated }) => sum + refused + outdated, 0)
    if (total === 0) continue
    const first = status.problems.find((problem) => problem.state !== 'partial')
    const example =
      first === undefined ? [] : [about(`${first.kind} ${first.namespace}/${first.name}`, messageAt(first, 'reason'))]
    add('kubernetes-refused', clauses([kubernetesMessages.objectsRefused({ total }), ...example]))
  }
  return troubles
}

export function kubernetesMetrics(page: Page, state: StatusSource): void {
  const { controllers } = kubernetesStatus(state)
  page.gauge(
    'haechi_kubernetes_controller_up',
    '1 when the controller follows its Kubernetes cluster, else 0.',
    controllers.map(({ connection, error }) => [{ connection }, error === '' ? 1 : 0] as const),
  )
  page.gauge(
    'haechi_kubernetes_objects',
    'Objects of the controller’s class, by kind and state.',
    controllers.flatMap((status) =>
      states.flatMap((state) =>
        countsByKind(status).map(
          (counts) => [{ connection: status.connection, kind: counts.kind, state }, counts[state]] as const,
        ),
      ),
    ),
  )
}
