/** The names and types of what `../main.ts` creates. No object has this type: each module picks what it needs. */
import type { Identity } from '../../consensus/identity/identity.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { Access } from './access.ts'
import type { HeartClient } from './heart-client.ts'
import type { Proposals } from './proposals.ts'
import type { Replica } from './replica.ts'
import type { Reports } from './reports.ts'

export interface Parts {
  readonly directory: string
  readonly identity: Identity
  readonly log: Log
  readonly heart: HeartClient
  readonly replica: Replica
  readonly access: Access
  readonly proposals: Proposals
  readonly reports: Reports
}
