/** Checks sample requests and runs them in a thread, for the API and for the commands that need no cluster. */
import type { Message } from '../../../messages/message.ts'
import { fieldProblem } from '../../api/contract/coded.ts'
import { readApart, readDocument } from '../../api/core/document.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument, ExpandedDocument, Problem } from '../../config/schema/document.ts'
import type { ValidationResult } from '../../config/validate.ts'
import { readAddress } from '../../config/values/address.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import type { ScriptTestBody, ScriptTestView } from './api-schemas.ts'
import { compileAccepted } from './engine/compile.ts'
import { scriptsMessages } from './messages/en.ts'
import { scriptTrialMessages } from './messages/trial-en.ts'
import { scriptRules } from './rules.ts'
import type { Sample } from './trial/peers.ts'
import type { TrialWork } from './trial/trial.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** The document with the sources of the drafts, validated. */
export async function withDrafts(
  revision: Revision,
  drafts: ScriptTestBody['scripts'] = [],
): Promise<ValidationResult> {
  const document = revision.stored
  if (drafts.length === 0) return { ok: true, document }
  const { scripts = [] } = document
  const problems = drafts.flatMap(({ name }, at) =>
    scripts.some((one) => one.name === name)
      ? []
      : fieldProblem(`/scripts/${at}/name`, scriptsMessages.unknown({ name })),
  )
  if (problems.length > 0) return { ok: false, problems }
  const replaced = scripts.map((one) => drafts.findLast(({ name }) => name === one.name) ?? one)
  return readDocument({ ...document, scripts: replaced }, revision)
}

export const syntaxProblems = (document: ExpandedDocument): Problem[] => scriptRules.submissionErrors!(document)

/** The first thing that the sample names and the document lacks, or its invalid client address. */
export function sampleProblem(document: ExpandedDocument, listener: string, sample: Sample): Problem | undefined {
  const { listeners, pools } = document
  if (!listeners.some(({ name, protocol }) => name === listener && protocol.startsWith('http')))
    return fieldProblem('/listener', scriptTrialMessages.notHttp({ name: listener }))
  if (sample.source !== undefined && !readAddress(sample.source).ok)
    return fieldProblem('/source', apiMessages.invalidClientAddress())
  const poolNamed = (name: string | undefined) => pools.find((pool) => pool.name === name)
  for (const { pool: name } of sample.subrequests ?? [])
    if (name !== undefined && poolNamed(name) === undefined)
      return fieldProblem('/subrequests', scriptTrialMessages.unknownTarget({ name }))
  for (const name of sample.down ?? []) {
    const pool = poolNamed(name.split('/')[0])
    if (pool?.name !== name && pool?.members.some((member) => `${pool.name}/${member.name}` === name) !== true)
      return fieldProblem('/down', scriptTrialMessages.unknownTarget({ name }))
  }
  return undefined
}

/** Runs the samples in order, with one result for each. The document must have no `syntaxProblems`. */
export function runSamples(
  document: ConfigurationDocument,
  listener: string,
  samples: readonly Sample[],
): Promise<ScriptTestView[]> {
  const code = new Map(document.scripts?.map(({ name, source }) => [name, compileAccepted(source)]))
  const work: TrialWork = { documentText: canonicalText(document), code, listener, samples }
  const response = { status: 0, headers: [], body: '' }
  const failed = (error: string, errorCoded: Message): ScriptTestView[] =>
    samples.map(() => ({ subrequests: [], response, logs: [], counters: [], error, errorCoded }))
  return readApart(new URL('./service/trial-thread.ts', import.meta.url), work, failed)
}
