/** Logs and reports what this host lacks. The node does not become degraded, and no alarm is raised. */
import { clauses } from '../../../messages/en/common.ts'
import { findingsMessages } from '../../../messages/en/findings.ts'
import { hostMessages } from '../../../messages/en/host.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { FenceGap, VipStatus } from '../../../vip/kernel/types.ts'
import type { NodeReport } from '../../observe/report.ts'
import type { Service, ServiceContext } from '../context.ts'
import { missingSoftware } from './software.ts'

const recheckSeconds = 60
const gapTexts: Readonly<Record<FenceGap, Message>> = {
  owner: hostMessages.noOwner(),
  persistence: hostMessages.noPersistence(),
  egress: hostMessages.noEgress(),
}

type Kind = 'fenceLimited' | 'softwareMissing'

export class HostService implements Service {
  readonly #context: ServiceContext
  readonly #findMissing: () => Promise<Message[]>
  readonly #limits: Partial<Record<Kind, Message | undefined>> = {}
  #secondsToCheck = Infinity

  constructor(context: ServiceContext, findMissing: () => Promise<Message[]> = missingSoftware) {
    this.#context = context
    this.#findMissing = findMissing
  }

  start(): void {
    void this.#checkSoftware()
  }

  everySecond(): void {
    if (--this.#secondsToCheck <= 0) void this.#checkSoftware()
  }

  useVips(vips: readonly VipStatus[]): void {
    this.#set('fenceLimited', vips[0]?.fenceGaps?.map((gap) => gapTexts[gap]) ?? [])
  }

  report(): Pick<NodeReport, 'hostLimits'> {
    const { fenceLimited = '', softwareMissing = '' } = this.#limits
    if (fenceLimited === '' && softwareMissing === '') return {}
    return { hostLimits: { ...coded('fence', fenceLimited), ...coded('software', softwareMissing) } }
  }

  /** It is repeated only while something is missing, so that an installation ends the finding. */
  async #checkSoftware(): Promise<void> {
    this.#secondsToCheck = Infinity
    const missing = await this.#findMissing()
    this.#set('softwareMissing', missing)
    if (missing.length > 0) this.#secondsToCheck = recheckSeconds
  }

  #set(kind: Kind, parts: readonly Message[]): void {
    const detail = parts.length === 0 ? undefined : clauses(parts)
    if (detail?.text === this.#limits[kind]?.text) return
    this.#limits[kind] = detail
    const { log, nodeId } = this.#context
    if (detail !== undefined) log('info', `${findingsMessages[kind]({ object: nodeId }).text}: ${detail.text}`)
  }
}
