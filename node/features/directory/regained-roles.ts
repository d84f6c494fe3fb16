/** Reports the directory groups to which an earlier document would return a role that they no longer have. Pure. */
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { normalizeDn } from './dn.ts'
import { directoryMessages } from './messages/en.ts'
import { highestFirst, roleOf } from './names.ts'

export function regainedRoles(
  { directory: active }: ConfigurationDocument,
  { directory: saved }: ConfigurationDocument,
): Hazard[] {
  return highestFirst.flatMap((role, rank) =>
    (saved?.roles[role] ?? []).flatMap((group, at): Hazard[] => {
      const present = active && roleOf([group, normalizeDn(group) ?? group], active)
      if (present !== undefined && highestFirst.indexOf(present) <= rank) return []
      const message = directoryMessages.regainsRole({ group, field: `directory.roles.${role}` })
      return [
        { kind: 'access-widened', object: 'directory', field: `/directory/roles/${role}/${at}`, isHard: true, message },
      ]
    }),
  )
}
