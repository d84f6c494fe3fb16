/** The command that raises the cluster's command level: the version of the replicated data format (`../level.ts`). */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { clauses } from '../../../messages/en/common.ts'
import { done, verdict } from '../audit-content.ts'
import type { CommandOf } from '../encoding/command.ts'
import { lacking, supportText } from '../level.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Applied, Verdict } from '../types.ts'

type LevelParts = Pick<Parts, 'level' | 'membership'>

/** Checks that every node supports the new command level. It reads only replicated data, so all nodes decide alike. */
export function checkRaise(parts: LevelParts, command: CommandOf<'raise-level'>): Verdict {
  if (command.to <= parts.level) return verdict('ok', clusterMessages.levelReached({ level: parts.level }))
  const missing = lacking(parts.membership, command.support, command.to)
  return missing.length === 0 ? verdict('ok', '') : verdict('not-supported', clauses(missing))
}

/** Raises the cluster's command level if every node supports the new one. Does nothing if it is already that high. */
export function raiseLevel(parts: LevelParts, command: CommandOf<'raise-level'>): Applied {
  const { level } = parts
  const result = checkRaise(parts, command)
  if (result.code !== 'ok' || command.to <= level) return result
  parts.level = command.to
  return done(
    'cluster.raise-level',
    lines([auditMessages.levelRaised({ from: level, to: command.to }), supportText(command.support)]),
  )
}
