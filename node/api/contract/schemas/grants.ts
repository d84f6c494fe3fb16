/** Schemas of the grants of application teams. */
import { Type } from 'typebox'
import { ClosedObject, List, type Shape } from '../../../observe/schema-kit.ts'
import { allRights, grantLimits } from '../../../state/accounts/grants.ts'
import { ProblemSchema } from './common.ts'
import { userNamePattern } from './users.ts'

const Right = Type.Enum(allRights, {
  description:
    '`members`: drain, disable, enable and weight members. `maintenance`: switch and edit maintenance. `canary`: change the weights of a split. `purge`: purge the cache by URL or prefix.',
})
export type Right = (typeof allRights)[number]

const Names = (description: string) =>
  Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: grantLimits.entryLength, pattern: '^[^\\p{Cc}]*$' }), {
      maxItems: grantLimits.entries,
      description,
    }),
  )

export const GrantParameter = Type.Object({ name: Type.String({ pattern: userNamePattern, maxLength: 63 }) })
export const GrantBody = ClosedObject({
  rights: Type.Array(Right, { minItems: 1, maxItems: grantLimits.entries }),
  sites: Names('Host names, as routes list them. They include the pools that nothing else uses.'),
  pools: Names('Pools, for the rights `members` and `maintenance`.'),
  users: Names('User names.'),
  groups: Names('DNs of LDAP groups, or values of the RADIUS group attribute or the identity provider’s role claim.'),
  tokens: Names('API tokens, as `owner/name`.'),
})

const scope = { sites: List(Type.String()), pools: List(Type.String()) }

export const GrantView = Type.Object({
  name: Type.String(),
  rights: List(Right),
  ...scope,
  users: List(Type.String()),
  groups: List(Type.String()),
  tokens: List(Type.String()),
  /** The parts of the grant that have no effect now. */
  warnings: List(ProblemSchema),
})
export type GrantView = Shape<typeof GrantView>

/** Where the caller has one right. */
export const RightView = Type.Object({ right: Right, ...scope })
export type RightView = Shape<typeof RightView>
