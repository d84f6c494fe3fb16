/** Schemas of releases and the rolling update as the API reports them. */
import { Type } from 'typebox'
import { MachineFacts } from '../../observe/report.ts'
import { Actor, CodedMessage, EpochMs, List, NodeRole, Nullable, OneOf, type Shape } from '../../observe/schema-kit.ts'
import { updateSteps } from '../../state/update-job.ts'

/** A release on the machine of the answering node. */
export const UpdateBundle = Type.Object({ version: Type.String(), sha256: Type.String(), bytes: Type.Integer() })
export type UpdateBundle = Shape<typeof UpdateBundle>

export const UpdateMachine = Type.Object({
  id: Type.String(),
  role: NodeRole,
  version: Type.String({ description: 'Its version when the update began.' }),
  step: OneOf(updateSteps, {
    description:
      'leaving, installing and restarting: it has its turn, one machine at a time. rolled-back: the old release runs again, and the update has ended.',
  }),
  percent: Type.Integer(),
  text: Type.String({ description: 'What it waits for, or why it ended.' }),
  textCoded: CodedMessage,
  atEpochMs: EpochMs,
})
export const UpdatesView = Type.Object({
  obstacle: Type.String({ description: 'Why nothing can be uploaded to this node; empty: it can.' }),
  obstacleCoded: CodedMessage,
  bundle: Nullable(UpdateBundle),
  rollback: Type.Object({
    version: Type.String({ description: 'The release that a rollback would return to; empty with an obstacle.' }),
    obstacle: Type.String({ description: 'Why the appliances cannot roll back; empty if no reason is known.' }),
    obstacleCoded: CodedMessage,
  }),
  /** The rolling update that is under way, else the last one. */
  job: Nullable(
    Type.Object({
      id: Type.String(),
      version: Type.String(),
      sha256: Type.String(),
      bytes: Type.Integer(),
      rollback: Type.Optional(Type.Boolean({ description: 'The job is a rollback, so it has no bundle.' })),
      allowDowngrade: Type.Boolean(),
      allowInterruption: Type.Boolean(),
      actor: Actor,
      atEpochMs: EpochMs,
      state: OneOf(['running', 'done', 'stopped', 'cancelled']),
      reason: Type.String(),
      reasonCoded: CodedMessage,
      endedEpochMs: EpochMs,
      machines: List(UpdateMachine),
    }),
  ),
  /** The machines of all nodes and witnesses. */
  machines: List(
    Type.Object({
      id: Type.String(),
      role: NodeRole,
      reachable: Type.Boolean(),
      appliance: Nullable(MachineFacts),
      keptConnections: Type.Optional(
        Type.Integer({ description: 'Connections that it has kept since a pause. Its restart resets them.' }),
      ),
    }),
  ),
})
export type UpdatesView = Shape<typeof UpdatesView>
