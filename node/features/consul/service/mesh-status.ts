/** The states, alarms and metrics of Consul Connect. Pure. */
import { coded, type Message } from '../../../../messages/message.ts'
import { meshCertificateName } from '../../../config/rules/discovery.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { MeshView } from '../api-schemas.ts'
import { consulMessages } from '../messages/en.ts'
import type { Leaf } from './mesh-queries.ts'

type Validity = Pick<Leaf, 'notBeforeEpochMs' | 'notAfterEpochMs'>

/** Consul renews a certificate when between 40% and 10% of its lifetime are left. */
const dueShare = 0.4
const overdueShare = 0.09

const shareLeft = ({ notBeforeEpochMs, notAfterEpochMs }: Validity, nowEpochMs: number): number =>
  (notAfterEpochMs - nowEpochMs) / (notAfterEpochMs - notBeforeEpochMs)

/** `problem`: empty if there is none, and undefined before the source's first result. */
export function sourceState(problem: Message | string | undefined): MeshView['sources'][number]['state'] {
  if (problem === undefined) return 'pending'
  if (typeof problem === 'object' && problem.code.startsWith('consul.denied')) return 'denied'
  return problem === '' ? 'ok' : 'failing'
}

export function certificateState(
  validity: Validity | undefined,
  sources: MeshView['sources'],
  nowEpochMs: number,
): MeshView['state'] {
  if (validity === undefined) return 'missing'
  const left = shareLeft(validity, nowEpochMs)
  // A failure of the connection shows in all its sources, except those that report a denial.
  const isFailing = sources.some(({ state }) => state === 'failing') && !sources.some(({ state }) => state === 'ok')
  return left <= 0 ? 'expired' : left < (isFailing ? dueShare : overdueShare) ? 'expiring' : 'valid'
}

export function expiryMessage(state: 'expiring' | 'expired', { notAfterEpochMs }: Validity): Message {
  const time = `${new Date(notAfterEpochMs).toISOString().slice(0, 16)}Z`
  return state === 'expired' ? consulMessages.expired({ time }) : consulMessages.expiring({ time })
}

/** A missing certificate raises `discovery-failing` through its sources. */
export function meshTroubles({ connection, state, certificate }: MeshView, nowEpochMs: number): NodeTrouble[] {
  if (certificate === null || (state !== 'expiring' && state !== 'expired')) return []
  const severity = shareLeft(certificate, nowEpochMs) < overdueShare ? 'critical' : 'warning'
  const detail = coded('detail', expiryMessage(state, certificate))
  return [{ condition: `certificate-${state}`, object: meshCertificateName(connection), severity, ...detail }]
}

/** For the register. `meshTroubles` warns about it. */
export function meshDeadlines({ connection, certificate }: MeshView): Dependency[] {
  if (certificate === null) return []
  const { notBeforeEpochMs: startEpochMs, notAfterEpochMs: endEpochMs } = certificate
  const renewalDueEpochMs = endEpochMs - overdueShare * (endEpochMs - startEpochMs)
  const deadline = { startEpochMs, endEpochMs, renewalDueEpochMs, silence: 'own-finding' } as const
  return [{ kind: 'certificate', name: meshCertificateName(connection), deadline }]
}

export function meshMetrics(page: Page, views: readonly MeshView[]): void {
  page.gauge(
    'haechi_consul_connect_certificate_expiry_timestamp_seconds',
    'Expiry of the mesh certificate; 0 if there is none.',
    views.map(({ connection, certificate }) => [{ connection }, (certificate?.notAfterEpochMs ?? 0) / 1000]),
  )
  page.gauge(
    'haechi_consul_connect_roots',
    'Trusted roots of the mesh.',
    views.map(({ connection, certificate }) => [{ connection }, certificate?.roots ?? 0]),
  )
  page.gauge(
    'haechi_consul_connect_denied',
    '1 if intentions deny connections to the service of a source, else 0.',
    views
      .flatMap(({ sources }) => sources)
      .map(({ pool, source, state }) => [{ pool, source }, Number(state === 'denied')]),
  )
}
