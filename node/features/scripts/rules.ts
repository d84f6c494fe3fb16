/** Rules for scripts. Syntax is checked only at submission, because another version's parser may judge differently. */
import { coded } from '../../../messages/message.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { compileScript, tooComplex } from './engine/compile.ts'
import { scriptsMessages } from './messages/en.ts'

export const scriptRules: FeatureRules = { check, prepareSubmission, submissionErrors, warnings }

function check(document: ExpandedDocument, out: ProblemList): void {
  const names = (document.scripts ?? []).map(({ name }) => name)
  for (const [i, name] of names.entries())
    if (names.indexOf(name) < i) out.add(`/scripts/${i}/name`, scriptsMessages.duplicate({ name }))
  for (const { settings, field, route } of usesOf(document, 'scripts')) {
    if (settings.length > 0 && (route?.respond?.status ?? 0) >= 400) out.add(field, scriptsMessages.neverRuns())
    for (const [i, name] of settings.entries()) {
      if (!names.includes(name)) out.add(`${field}/${i}`, scriptsMessages.unknown({ name }))
      else if (settings.indexOf(name) < i) out.add(`${field}/${i}`, scriptsMessages.duplicate({ name }))
    }
  }
}

/** A timeout is not cached, because the node may only have been busy. It is passed to the next check alone. */
const timedOut = new WeakSet<object>()

function* prepareSubmission({ scripts = [] }: ExpandedDocument): Steps {
  for (const script of scripts) {
    timedOut.delete(script)
    if (compileScript(script.source) === tooComplex) return void timedOut.add(script)
    yield
  }
}

function submissionErrors({ scripts = [] }: ExpandedDocument): Problem[] {
  const problems: Problem[] = []
  for (const [i, script] of scripts.entries()) {
    const result = timedOut.delete(script) ? tooComplex : compileScript(script.source)
    if (typeof result === 'string') continue
    problems.push({ field: `/scripts/${i}/source`, ...coded('message', scriptsMessages.syntax({ ...result })) })
    // Each of these may take until the parser's timeout.
    if (result === tooComplex) break
  }
  return problems
}

function warnings(document: ExpandedDocument): Problem[] {
  if (document.scripts === undefined) return []
  const used = new Set(usesOf(document, 'scripts').flatMap(({ settings }) => settings))
  const pools = new Set(document.pools.map(({ name }) => name))
  const maps = new Set(document.maps?.map(({ name }) => name))
  return document.scripts.flatMap((script, i) =>
    [
      ...(used.has(script.name) ? [] : [scriptsMessages.unused()]),
      ...missingNames(script.source, 'usePool|fetch|members', pools).map((name) =>
        scriptsMessages.unknownPool({ name }),
      ),
      ...missingNames(script.source, 'lookup', maps).map((name) => scriptsMessages.unknownMap({ name })),
    ].map((message) => ({ field: `/scripts/${i}`, ...coded('message', message) })),
  )
}

/** Literal first arguments of these methods that name nothing. A comment may match too, so they are only warnings. */
function missingNames(source: string, methods: string, known: ReadonlySet<string>): string[] {
  const calls = source.matchAll(new RegExp(`\\.(?:${methods})\\(\\s*['"]([\\w-]{1,63})['"]\\s*[,)]`, 'g'))
  return [...new Set(Array.from(calls, ([, name]) => name!))].filter((name) => !known.has(name)).slice(0, 10)
}
