/** The state of a single-active pool, as one node sees it. */
import { Type } from 'typebox'
import { EpochMs, Nullable, type Shape } from '../../observe/schema-kit.ts'

export const ActiveMemberView = Type.Object({
  pool: Type.String(),
  member: Nullable(Type.String({ description: 'The member that the cluster has selected.' })),
  state: Type.Enum(['active', 'switching', 'down', 'no-quorum'], {
    description:
      'down: no member is up. no-quorum: this node has lost its lease or may have missed a switch, and refuses the pool’s traffic.',
  }),
  sinceEpochMs: Nullable(EpochMs),
  standbys: Type.Array(Type.String(), { description: 'The other members that are up and can take over.' }),
  replaced: Type.Array(Type.String(), {
    description: 'Former primaries that pass their checks, but are used only if an operator switches to them.',
  }),
})
export type ActiveMemberView = Shape<typeof ActiveMemberView>
