/** Turns changes of alarms and VIP holders into notifications. It compares states, so nothing queues while snmpd is down. */
import { atLeast } from '../../../observe/conditions.ts'
import type { AlarmView } from '../../../operations/alarms/schemas.ts'
import type { ClusterOverview } from '../../../observe/schemas.ts'
import { holdersOf, notifications, rootOid } from '../mib/objects.ts'
import { valueTypes, type Varbind } from './agentx.ts'
import { alarmIndex, indexOf, varbindOf } from './snapshot.ts'

const snmpTrapOid = [1, 3, 6, 1, 6, 3, 1, 1, 4, 1, 0]
/** Per call. A larger burst could overflow a receiver's socket buffer; the rest follows in the next calls. */
const maxAlarmNotifications = 50

function notification(name: (typeof notifications)[number]['name'], index: string, row: object): Varbind[] {
  const position = notifications.findIndex((one) => one.name === name)
  const { group } = notifications[position]!
  return [
    { oid: snmpTrapOid, type: valueTypes.oid, value: [...rootOid, 0, position + 1] },
    ...group.columns.map((_, column) => varbindOf(group, column, { index, row })),
  ]
}

export class Notifier {
  readonly #sent = new Map<string, AlarmView>()
  #holders = new Map<string, string>()

  vipChanges({ vips, self }: Pick<ClusterOverview, 'vips' | 'self'>): Varbind[][] {
    const before = this.#holders
    // A VIP has no holder for a moment during each move. If that lasts, it raises an alarm.
    this.#holders = new Map(vips.map((vip) => [vip.name, holdersOf(vip) || (before.get(vip.name) ?? '')]))
    return vips
      .filter(({ name }) => before.has(name) && before.get(name) !== this.#holders.get(name))
      .map((view) => notification('VipMoved', indexOf(view.name), { view, self }))
  }

  alarmChanges(alarms: readonly AlarmView[], minimum: AlarmView['severity']): Varbind[][] {
    const active = new Map(alarms.map((alarm) => [alarmIndex(alarm), alarm]))
    const cleared = [...this.#sent].filter(([index]) => !active.has(index))
    const raised = [...active].filter(
      ([index, { silenced, severity }]) =>
        !silenced && atLeast(severity, minimum) && this.#sent.get(index)?.severity !== severity,
    )
    return [...cleared, ...raised].slice(0, maxAlarmNotifications).map(([index, alarm]) => {
      if (active.has(index)) this.#sent.set(index, alarm)
      else this.#sent.delete(index)
      return notification(active.has(index) ? 'AlarmRaised' : 'AlarmCleared', index, alarm)
    })
  }
}
