/** Metrics of the active alarms, which the shipped Prometheus rules turn into alerts. Pure. */
import type { Page } from './metrics.ts'

/** The part of the API's alarm view that is exported. */
export interface ExportedAlarms {
  readonly present: readonly {
    readonly condition: string
    readonly object: string
    readonly severity: string
    readonly silenced: boolean
    readonly causedBy?: string
  }[]
  readonly node: string
  /** The node that sends notifications. */
  readonly teller: string
}

export function alarmMetrics(page: Page, { present, node, teller }: ExportedAlarms): void {
  page.gauge(
    'haechi_alarm_notifier',
    '1 when this node sends the notifications of the cluster, else 0. Absent while it evaluates no alarms.',
    Number(node === teller),
  )
  page.gauge(
    'haechi_alarm',
    '1 for each active alarm of the cluster, as this node sees it.',
    present.map(({ condition, object, severity, silenced, causedBy }) => [
      { condition, object, severity, silenced: String(silenced), ...(causedBy && { caused_by: causedBy }) },
      1,
    ]),
  )
}
