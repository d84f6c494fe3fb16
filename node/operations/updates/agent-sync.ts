/**
 * Tells the appliance's agent what its menu must know of the cluster, and takes the menu's audit entries to the log. The
 * agent exits when idle, so it is called only when one side has news.
 */
import { agentSocket, askAgent } from './agent.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

export const menuActions = ['update.rollback', 'update.trust-key'] as const

export interface MenuAudit {
  readonly id: string
  readonly action: (typeof menuActions)[number]
  readonly detail: string
}

export interface ClusterNote {
  readonly clusterId: string
  readonly commandLevel: number
  /** A rolling update or rollback is running, and the cluster has the quorum to cancel it. */
  readonly isUpdating: boolean
  /** The id of an audit entry that is now in the log, or empty. */
  readonly recorded: string
}

/** The file that exists while the agent has audit entries. It is in memory, like the socket. */
export const auditMarkerOf = (socket: string): string => `${socket}.audit`

const repeatMs = 10_000

export class AgentSync {
  readonly #record: (entry: MenuAudit) => Promise<boolean>
  readonly #socket: string
  #sent = ''
  #sentMs = -Infinity
  #hasFailed = false
  #isBusy = false

  /** `record` resolves with whether the entry is in the audit log. */
  constructor(record: (entry: MenuAudit) => Promise<boolean>, socket: string = agentSocket()) {
    this.#record = record
    this.#socket = socket
  }

  /** Never rejects: a later call retries. `nowMs` is monotonic. */
  async tick(
    { clusterId, level: commandLevel }: { readonly clusterId: string; readonly level: number },
    isUpdating: boolean,
    nowMs: number = performance.now(),
  ): Promise<void> {
    const note = `${commandLevel} ${isUpdating}`
    const isRepeat = (isUpdating || this.#hasFailed) && nowMs - this.#sentMs >= repeatMs
    if (this.#isBusy) return
    this.#isBusy = true
    const isDue =
      note !== this.#sent || isRepeat || (!this.#hasFailed && (await waitingDisk.exists(auditMarkerOf(this.#socket))))
    if (!isDue) return void (this.#isBusy = false)
    this.#sent = note
    this.#sentMs = nowMs
    const body = { clusterId, commandLevel, isUpdating, recorded: '' }
    this.#hasFailed = !(await this.#exchange(body).catch(() => false))
    this.#isBusy = false
  }

  /** Resolves with whether every entry was recorded. */
  async #exchange(body: ClusterNote): Promise<boolean> {
    const [entry] = await askAgent<MenuAudit[]>('POST', '/cluster-sync', { body }, this.#socket)
    return entry === undefined || ((await this.#record(entry)) && this.#exchange({ ...body, recorded: entry.id }))
  }
}

/** The log command for an audit entry of the menu of `machine`. */
export const auditCommandOf = (machine: string, { action, detail }: Omit<MenuAudit, 'id'>) =>
  ({
    kind: 'audit',
    actor: { name: 'local', from: '', node: machine },
    action,
    detail: `${machine}: ${detail}`,
  }) as const
