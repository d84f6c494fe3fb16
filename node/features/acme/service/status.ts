/** Managed certificates as the API, the alarms and the metrics show them. Every node derives this from its replica. */
import { acmeMessages } from '../messages/en.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { expiryOf } from '../../../traffic/certificates/expiry.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { plansOf, type Plan } from './plan.ts'
import type { AcmeRecords } from './records.ts'
import { Rotation } from './rotation.ts'
import { standingOf, type Standing } from './schedule.ts'
import type { ManagedCertificate } from '../api-schemas.ts'

/** Each node sends these in its report every second. */
const maxTroubles = 20

export function statusOf(plan: Plan, records: AcmeRecords, nowEpochMs: number): ManagedCertificate {
  const standing = standingOf(plan, records, nowEpochMs)
  const { validity, renewal, failure, attemptEpochMs } = standing
  return {
    name: plan.name,
    state: stateOf(standing, nowEpochMs),
    hosts: plan.hosts,
    account: plan.account.name,
    challenge: plan.challenge,
    notAfterEpochMs: validity?.notAfterEpochMs ?? null,
    nextRenewalEpochMs: renewal?.atEpochMs ?? null,
    renewalSource: renewal?.source ?? null,
    nextAttemptEpochMs: attemptEpochMs > nowEpochMs ? attemptEpochMs : null,
    failures: failure?.count ?? 0,
    ...coded('lastError', errorOf(plan, standing)),
  }
}

export function statusOfAll(records: AcmeRecords, nowEpochMs: number): Promise<ManagedCertificate[]> {
  return inSlices(mapSteps(plansOf(records.state().active).values(), (plan) => statusOf(plan, records, nowEpochMs)))
}

function stateOf(standing: Standing, nowEpochMs: number): ManagedCertificate['state'] {
  if (standing.isBlocked || standing.attemptEpochMs > nowEpochMs) return 'failed'
  if (!standing.isDue) return 'valid'
  if (standing.stored !== undefined) return 'renewing'
  return standing.record.order === undefined ? 'pending' : 'ordering'
}

function errorOf({ name }: Plan, { isBlocked, failure }: Standing): Message | undefined {
  return isBlocked ? acmeMessages.uploaded({ name }) : failure?.reason
}

/** Critical if the certificate is missing or about to expire. */
function troubleOf(plan: Plan, records: AcmeRecords, nowEpochMs: number): NodeTrouble | undefined {
  const standing = standingOf(plan, records, nowEpochMs)
  const error = errorOf(plan, standing)
  if (error === undefined) return undefined
  const expiry = standing.validity === undefined ? 'expired' : expiryOf(standing.validity, nowEpochMs)
  const severity = expiry === 'urgent' || expiry === 'expired' ? 'critical' : 'warning'
  return { condition: 'acme-failing', object: plan.name, severity, sites: plan.hosts, ...coded('detail', error) }
}

/** The failing certificates, for the node's report. */
export class AcmeTroubles {
  readonly #records: AcmeRecords
  readonly #found = new Map<string, NodeTrouble>()
  readonly #rotation: Rotation<string>

  constructor(records: AcmeRecords) {
    this.#records = records
    this.#rotation = new Rotation(() => new Set([...plansOf(records.state().active).keys(), ...this.#found.keys()]))
  }

  /** Checks the next certificates in rotation, and returns the known troubles, the critical ones first. */
  check(nowEpochMs: number): NodeTrouble[] {
    const plans = plansOf(this.#records.state().active)
    for (const name of this.#rotation.take()) {
      const plan = plans.get(name)
      const trouble = plan && troubleOf(plan, this.#records, nowEpochMs)
      if (trouble === undefined) this.#found.delete(name)
      else this.#found.set(name, trouble)
    }
    const { critical = [], warning = [] } = Object.groupBy(this.#found.values(), ({ severity }) => severity)
    return [...critical, ...warning].slice(0, maxTroubles)
  }
}

export function acmeMetrics(page: Page, records: AcmeRecords, nowEpochMs: number): void {
  const certificates: ManagedCertificate[] = []
  page.snapshot(plansOf(records.state().active).values(), (plan) =>
    certificates.push(statusOf(plan, records, nowEpochMs)),
  )
  const rows = page.rows(certificates)
  rows.gauge(
    'haechi_acme_certificate_state',
    '1 for the current state of a managed certificate, else 0.',
    ({ name, state: current }) =>
      ['pending', 'ordering', 'valid', 'renewing', 'failed'].map(
        (state) => [{ name, state }, Number(state === current)] as const,
      ),
  )
  rows.gauge(
    'haechi_acme_consecutive_failures',
    'Failed attempts to obtain a managed certificate since the last success.',
    ({ name, failures }) => [[{ name }, failures]],
  )
  rows.gauge(
    'haechi_acme_renewal_time_seconds',
    'When a managed certificate is due for renewal, seconds since the epoch.',
    ({ name, nextRenewalEpochMs: at }) => (at === null ? [] : [[{ name }, at / 1000] as const]),
  )
}
