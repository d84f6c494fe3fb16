/** The services that the components of the control process share. */
import type { Consensus } from '../../../consensus/contract/consensus.ts'
import type { VipManager } from '../../../vip/kernel/types.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { StorageWatch } from '../../state/disk-stalls/watch.ts'
import type { Groups } from './groups.ts'

/** Most services are created during the start, so read them at each use instead of keeping a reference. */
interface Services {
  readonly id: string
  readonly log: Log
  readonly storage: StorageWatch
  /** Undefined while the Raft log is being opened or repaired, although signals, gossip and VIP events may arrive. */
  consensus: Consensus
  /** The VIP manager. Absent on a witness, which holds no VIPs. */
  vips?: VipManager
  /** Places VIP groups on nodes. Absent until a configuration first defines groups. */
  groups?: Groups
  stopping: boolean
}

/** A view of the services that is limited to those which one part uses. */
export type LocalNode<Used extends keyof Services = keyof Services> = Pick<Services, Used>
