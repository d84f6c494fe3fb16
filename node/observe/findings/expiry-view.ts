/** The register as the API shows it. Pure. */
import { coded } from '../../../messages/message.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { Entry } from '../dependencies/entry.ts'
import { impactOf } from '../dependencies/impact.ts'
import { stageOf } from '../dependencies/warning.ts'
import { defaultExpiryLimit, type ExpiryEntry, type ExpiryQuery, type ExpiryView } from '../dependencies/schemas.ts'
import { type Usage, usageOf } from '../usage/usage.ts'
import type { Assessment } from './assess.ts'
import { affectedBy } from './views.ts'

const orderOf = ({ failingNodes, deadline }: Entry): number =>
  failingNodes?.length ? 0 : (deadline?.endEpochMs ?? Number.MAX_SAFE_INTEGER)

export function* expiryView(
  { dependencies = [], document, overview }: Assessment,
  { kind, limit = defaultExpiryLimit }: ExpiryQuery,
): Steps<ExpiryView> {
  const found = dependencies.filter((entry) => kind === undefined || entry.kind === kind)
  found.sort((a, b) => orderOf(a) - orderOf(b))
  const usage = usageOf(document)
  const entries = yield* mapSteps(found.slice(0, limit), (entry) => viewOf(entry, usage, overview.atEpochMs))
  return { entries, total: found.length }
}

function viewOf(entry: Entry, usage: Usage, nowEpochMs: number): ExpiryEntry {
  const { kind, name, deadline, lastFailure } = entry
  return {
    kind,
    name,
    state: stateOf(entry, nowEpochMs),
    ...coded('what', deadline?.what ?? ''),
    ...coded('impact', impactOf(kind)),
    affects: affectedBy([entry.affects?.() ?? {}], usage),
    expiresEpochMs: deadline?.endEpochMs ?? null,
    renewedBy: deadline === undefined ? null : deadline.renewalDueEpochMs === undefined ? 'operator' : 'haechi',
    lastSuccessEpochMs: entry.lastSuccessEpochMs ?? null,
    lastFailure: lastFailure === undefined ? null : { ...lastFailure, ...coded('cause', lastFailure.cause) },
  }
}

function stateOf({ deadline, failingNodes, lastSuccessEpochMs }: Entry, nowEpochMs: number): ExpiryEntry['state'] {
  if (failingNodes?.length) return 'failing'
  if (deadline === undefined) return lastSuccessEpochMs === undefined ? 'not-checked' : 'ok'
  if (deadline.silence === 'unused') return 'unused'
  const stage = stageOf(deadline, nowEpochMs)
  return stage === 'expired' ? stage : stage === 'ok' || stage === 'early' ? 'ok' : 'expiring'
}
