/**
 * Validates the YAML blocks of a page. A block marked `yaml` is a configuration, or additions to one: to one of the
 * manual's two samples, or to the page's earlier blocks. `yaml seed` is an appliance's settings. `yaml other` belongs to another
 * program, so only its syntax is checked.
 */
import { parseAllDocuments } from 'yaml'
import { parseSettings } from '../../appliance-image/settings/read.ts'
import { idleRouteFields } from '../../node/config/rules/route-fields.ts'
import { redirectLoops } from '../../node/changes/redirect-loops/loops.ts'
import { submissionErrors } from '../../node/config/submission/submission.ts'
import { parseYaml, readYaml } from '../../node/config/yaml/yaml.ts'
import { codeIn, readPage, type Code } from './manual-pages.ts'
import { expandedOf, revisionOf } from '../../node/config/testing/revisions.ts'

type Fields = Record<string, unknown>

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const isNamedList = (value: unknown): value is Fields[] =>
  Array.isArray(value) && value.every((item) => isFields(item) && 'name' in item)
const describe = (problems: readonly { field: string; message: string }[]): string[] =>
  problems.map(({ field, message }) => `${field}: ${message}`)

/** Adds fields as a reader would: to the object of the same name, if there is one. */
function withAdditions(base: unknown, added: unknown): unknown {
  if (isNamedList(base) && isNamedList(added))
    return [...Map.groupBy<unknown, unknown>([...base, ...added], (item) => (item as Fields)['name']).values()].map(
      (versions) => versions.reduce(withAdditions),
    )
  if (!isFields(base) || !isFields(added)) return added
  const fields = Object.entries(added).map(([key, value]) => [key, withAdditions(base[key], value)])
  return { ...base, ...Object.fromEntries(fields) }
}

function problemsOfDocument(value: unknown): string[] {
  const result = parseYaml(JSON.stringify(value))
  return describe(
    result.ok
      ? [
          ...submissionErrors(revisionOf(result.document)),
          ...redirectLoops(revisionOf(result.document)),
          ...idleRouteFields(expandedOf(result.document)),
        ]
      : result.problems,
  )
}

const samples: unknown[] = codeIn(readPage('concepts/configuration.md'))
  .filter((code) => code.language === 'yaml')
  .slice(0, 2)
  .map(({ text }) => parseAllDocuments(text)[0]!.toJS())

/** @param bases the documents that it may add to. Its own result joins them. */
function problemsOfConfiguration(text: string, bases: unknown[]): string[] {
  const read = readYaml(text)
  if (!read.ok) return describe(read.problems)
  const documents = bases.map((base) => withAdditions(base, read.value))
  const valid = documents.findLast((document) => problemsOfDocument(document).length === 0)
  if (valid === undefined) return problemsOfDocument(documents.at(-1))
  bases.push(valid)
  return []
}

export function yamlProblems(code: readonly Code[]): string[] {
  const bases: unknown[] = [{}, ...samples]
  return code.flatMap(({ text, language }) => {
    if (language === 'yaml') return problemsOfConfiguration(text, bases)
    if (language === 'yaml other') return parseAllDocuments(text).flatMap(({ errors }) => errors.map(String))
    if (language === 'yaml seed') {
      const result = parseSettings(text)
      return result.ok ? [] : describe(result.problems)
    }
    const isYaml = language === '' ? /^(#.*\n)*(- )?[a-z]\w*:(\s|$)/.test(text) : /^ya?ml/.test(language ?? '')
    return isYaml ? [`mark this block as yaml, yaml seed, yaml other or text: ${text.slice(0, 40)}`] : []
  })
}
