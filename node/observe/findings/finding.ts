/** A finding, and the evidence from which the checks derive findings. Pure. */
import type { Reason } from '../../../messages/reason.ts'
import type { FaultKind } from '../../base/ipc/measurements.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { FindingCode, Severity } from '../conditions.ts'
import type { Scope } from '../dependencies/dependency.ts'
import type { Entry } from '../dependencies/entry.ts'
import type { ClusterOverview, OverviewState } from '../schemas.ts'
import type { Measured } from '../takeover/takeovers.ts'

export type { Scope }

export interface Finding extends Scope {
  readonly code: FindingCode
  /** The object's name, which is the same on every node. */
  readonly object: string
  readonly severity: Severity
  readonly detail?: Reason | undefined
  /** How far the problem has progressed. Each stage is notified. */
  readonly stage?: string
  /** It rests only on the past, such as errors that are still in its window, so this time is not part of its duration. */
  readonly isLingering?: boolean
  /** It is shown, but raises no alarm. */
  readonly isQuiet?: boolean
  /** What it adds to the reasons of the two states. */
  readonly traffic?: OverviewState['traffic']['reasons']
  readonly redundancy?: OverviewState['redundancy']['reasons']
  /** The keys of its possible consequences, or topics such as `node/n1` that they name in `dueTo`. */
  readonly explains?: readonly string[]
  /** The keys of its possible causes, or topics that they name in `explains`. */
  readonly dueTo?: readonly string[]
}

/** A cause and all its consequences. The cause has the highest severity among them. */
export interface Incident {
  readonly cause: Finding
  readonly consequences: readonly Finding[]
}

export interface UncoveredHost {
  readonly host: string
  /** The ACME certificate for which it has waited too long. */
  readonly order?: string | undefined
}

export interface Evidence {
  readonly overview: ClusterOverview
  /** The configuration without disabled objects, and with discovered members. */
  readonly document: EffectiveDocument
  /** The cluster was restored, and does not run its configuration yet. */
  readonly isPassive?: boolean
  readonly measured?: Measured | undefined
  /** The terms in which placement compares the nodes. */
  readonly services?: {
    /** Returns the services by number. It is called only while a node has a fault. */
    readonly all: () => readonly { readonly vip: string; readonly listener: string; readonly pool: string }[]
    /** The share of a service's clients that a fault fails. */
    readonly failedShare: Readonly<Record<FaultKind, number>>
  }
  /** The machines whose release does not support the cluster's command level. */
  readonly outdated?: readonly string[] | undefined
  /** The machines whose release is too old to be a peer. */
  readonly refused?: readonly string[] | undefined
  /** The data is older than the previous release, which a peer runs, so this node makes no changes. */
  readonly isUpgradeUnfinished?: boolean | undefined
  /** How far each other node's clock is ahead, in milliseconds. */
  readonly clocks?: ReadonlyMap<string, number>
  /** The certificates of listeners. `missingIssuers` has those with an incomplete chain. */
  readonly certificates?: {
    readonly hosts: ReadonlyMap<string, readonly string[]>
    readonly missingIssuers: ReadonlyMap<string, string>
    /** The issuers that are known not to be root CAs. */
    readonly intermediates?: ReadonlySet<string>
  }
  /** By listener: the hosts without a valid certificate. */
  readonly uncoveredHosts?: ReadonlyMap<string, readonly UncoveredHost[]>
  /** The register of deadlines and outside services. */
  readonly dependencies?: readonly Entry[] | undefined
  /** The paths of the stored secrets that cannot be decrypted. */
  readonly unreadableSecrets?: readonly string[]
  /** What the services' `advisories` hooks return. */
  readonly advisories?: readonly Finding[]
  /** The latest result of `ThresholdWatch`. */
  readonly exceeded?: readonly Finding[]
}

export function finding(severity: Severity, code: FindingCode, object: string, more?: Partial<Finding>): Finding {
  return { code, object, severity, ...more }
}

export const keyOf = ({ code, object }: Pick<Finding, 'code' | 'object'>): string => `${code}/${object}`
