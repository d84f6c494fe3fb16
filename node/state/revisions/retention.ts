/**
 * Sorts revisions and audit entries into classes with separate limits, so that frequent ones displace only each other.
 * All nodes must drop the same ones, so a change here needs a new command level.
 */
import { isController, separateLimitsLevel } from './controller-changes.ts'
import type { Actor, AuditEntry } from '../types.ts'

/** From this command level, every class has its own limits, and snapshots hold the history as it is stored. */
export const packedHistoryLevel = 8

/** Who makes revisions. A class keeps the revision that one of its own is based on, if an earlier class made that. */
export const writers = ['controller', 'automation', 'people'] as const
export type Writer = (typeof writers)[number]

/** An API token acts as `owner/name`. */
const isAutomation = ({ name }: Actor): boolean => name === 'system' || name.includes('/')

export function writerOf(actor: Actor, level: number): Writer {
  if (level >= separateLimitsLevel && isController(actor)) return 'controller'
  return level >= packedHistoryLevel && isAutomation(actor) ? 'automation' : 'people'
}

export const auditClasses = [...writers, 'failed-sign-ins', 'sessions', 'routine', 'cluster'] as const
export type AuditClass = (typeof auditClasses)[number]

/** An entry that cancels another, such as a sign-out or the end of a silence, must be in the same class. */
export function auditClassOf({ actor, action }: Pick<AuditEntry, 'actor' | 'action'>): AuditClass {
  if (isController(actor)) return 'controller'
  if (action === 'session.sign-in-failed') return 'failed-sign-ins'
  if (action.startsWith('session.')) return 'sessions'
  if (/^(?:(?:cache|sessions)\.purge$|member\.(?:de)?register$|bans\.)/.test(action)) return 'routine'
  if (/^(?:alarm\.(?:un)?silence$|(?:drill|node|cluster|join-secret)\.)/.test(action)) return 'cluster'
  return isAutomation(actor) ? 'automation' : 'people'
}
