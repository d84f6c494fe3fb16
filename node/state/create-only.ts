/** Commands that may add an object, but not replace it. The state machine decides, so two such commands cannot race. */
import { apiMessages } from '../../messages/en/api.ts'
import type { Fields } from './codec/fields.ts'
import { verdict } from './audit-content.ts'
import type { Verdict } from './types.ts'

export interface CreateOnly {
  /** The command is refused if the name is taken. */
  readonly expectNone?: true
}

/** Release 0.7.0 ignores the field, so all nodes do until the upgrade is finished. */
const createOnlyLevel = 11

export function readCreateOnly(fields: Fields, level: number): CreateOnly {
  return level >= createOnlyLevel && fields.any('expectNone') === true ? { expectNone: true } : {}
}

export const nameTaken = (name: string): Verdict => verdict('name-taken', apiMessages.nameTaken({ name }))
