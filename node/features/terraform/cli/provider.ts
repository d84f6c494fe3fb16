/** Turns Terraform's calls into operations on resources. */
import type { SchemaNode } from '../../../config/schema/complete.ts'
import type { Fields } from '../../../config/values/fields.ts'
import { fromTerraform, resourceKinds } from '../mapping.ts'
import { certificateResource } from './certificate.ts'
import { Cluster } from './cluster.ts'
import { documentResource } from './document-resource.ts'
import { Lifecycle } from './lifecycle.ts'
import { Planner } from './planner.ts'
import { decodePrivate, encodePrivate } from './private-state.ts'
import {
  decodeValue,
  encodeDiagnostic,
  encodePath,
  encodeSchema,
  encodeValue,
  type Call,
  type Methods,
} from './protocol.ts'
import { Refused, type State } from './resource.ts'
import { providerSchema, resourceSchemas } from './schemas.ts'
import { Writer } from './writer.ts'
import { migrateInput } from '../../../config/format/migrate.ts'

const schemaOf = ({ type }: Call): SchemaNode => resourceSchemas.get(type)!

function priorOf(call: Call): State | undefined {
  const values = decodeValue(schemaOf(call), call.prior)
  return values && { values, fingerprint: decodePrivate(call.private).fingerprint }
}

function encodeState(call: Call, state: State | undefined, formerName?: string): object {
  const notes = { fingerprint: state?.fingerprint ?? '', ...(formerName !== undefined && { formerName }) }
  return { type: call.type, state: encodeValue(schemaOf(call), state?.values), private: encodePrivate(notes) }
}

export function providerMethods(env: NodeJS.ProcessEnv): Methods {
  const types = new Map<string, Lifecycle>()
  let planner: Planner | undefined
  const stopped = new AbortController()
  /** False if the cluster is not known yet, and during an apply, which plans each resource again and validates it anyway. */
  let validatesPlans = true
  return {
    GetProviderSchema: () => ({
      provider: encodeSchema(providerSchema),
      resources: [...resourceSchemas].map(([type, schema]) => ({ type, schema: encodeSchema(schema) })),
      capabilities: { plansDeletions: true, schemaIsCacheable: true },
    }),
    // Terraform checks names and types; the cluster checks the rest during the plan.
    ValidateProviderConfig: () => ({}),
    ValidateResourceConfig: () => ({}),
    ConfigureProvider(call) {
      const cluster = new Cluster(decodeValue(providerSchema, call.wanted) ?? {}, env, stopped.signal)
      planner = new Planner(cluster)
      const run = { cluster, planner, writer: new Writer(cluster), renames: new Map<string, unknown>() }
      for (const kind of resourceKinds) types.set(kind.type, new Lifecycle(documentResource(kind, run)))
      types.set('haechi_certificate', new Lifecycle(certificateResource(cluster, planner)))
      validatesPlans = cluster.isKnown
      return {}
    },
    UpgradeResourceState(call) {
      const stored = fromTerraform(schemaOf(call), JSON.parse(call.stored.json)) as Fields | null
      // The state of 0.8.0 has a number in the `retries` of a site.
      const values = call.type === 'haechi_site' ? (migrateInput({ sites: [stored] })['sites'] as Fields[])[0]! : stored
      if (values !== null) types.get(call.type)?.noteStored(values)
      return { state: encodeValue(schemaOf(call), values) }
    },
    async ImportResourceState(call) {
      const state = await types.get(call.type)!.resource.import(call.id)
      if (state === undefined) throw new Refused(`The cluster has no ${call.type} "${call.id}".`)
      return { imported: [encodeState(call, state)] }
    },
    async ReadResource(call) {
      const { formerName } = decodePrivate(call.private)
      return encodeState(call, await types.get(call.type)!.resource.read(priorOf(call)!, formerName), formerName)
    },
    async PlanResourceChange(call) {
      const [prior, wanted] = [priorOf(call), decodeValue(schemaOf(call), call.wanted)]
      if (prior === undefined && wanted === undefined) return { state: call.wanted }
      const plan = await types.get(call.type)!.plan(prior, wanted, decodePrivate(call.private), validatesPlans)
      return {
        // No attribute is computed, so the planned state is the configuration.
        state: call.wanted,
        private: encodePrivate(plan.notes),
        replacedBy: plan.replacedBy?.map((field) => encodePath(`/${field}`)),
        diagnostics: plan.diagnostics?.map(encodeDiagnostic),
      }
    },
    async ApplyResourceChange(call) {
      validatesPlans = false
      planner!.effects.cancel()
      const wanted = decodeValue(schemaOf(call), call.wanted)
      const { notes, diagnostics } = await types
        .get(call.type)!
        .apply(priorOf(call), wanted, decodePrivate(call.private))
      return { state: call.wanted, private: encodePrivate(notes), diagnostics: diagnostics?.map(encodeDiagnostic) }
    },
    StopProvider() {
      stopped.abort()
      return {}
    },
  }
}
