/** Turns configuration files into one valid document, or into problems with file and line. */
import { mergeParts, type Place } from '../../config/change/merge.ts'
import { withoutFilledSwitches } from '../../config/operational/slots.ts'
import { describeValue, ProblemList } from '../../config/schema/complete.ts'
import { clearCredentials } from '../../config/schema/credentials.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { validateInput } from '../../config/typed.ts'
import { decodeText } from '../../config/values/text.ts'
import { type ReadReference, referenceTags, type Resolved, resolveReferences } from '../../config/yaml/references.ts'
import { readValue, type ValueReading } from '../../config/yaml/yaml.ts'
import { referenceReaders, type Source, type Surroundings } from './config-sources.ts'

export interface FileProblem extends Problem {
  /** Undefined if the problem is in the active configuration and not in a file. */
  readonly file?: string
}

export type FileReading =
  | {
      readonly ok: true
      /** Every file has `x-haechi-part: add`. */
      readonly isAddition: boolean
      readonly document: ConfigurationDocument
      /** The document for a request. It is silent about the operational states of `active` wherever the files are. */
      bodyFor(active: ConfigurationDocument): object
      /** The problems of the checks that `isSchemaOnly` has left out. */
      checkRules(): readonly FileProblem[]
      /** Adds the file and line to problems that the cluster reported. */
      locate(problems: readonly Problem[]): readonly FileProblem[]
    }
  | { readonly ok: false; readonly problems: readonly FileProblem[] }

/** The document that a partial configuration is merged into, and the names that it owns (`mergeParts`). */
export interface PartBase {
  readonly document: ConfigurationDocument
  readonly prune: readonly string[]
}

type Reading = ValueReading & Partial<Pick<Resolved, 'texts'>>

/** Longer JSON comes from programs, which repeat no key, and the YAML parser would take seconds for it. */
const maxCheckedJsonLength = 128 * 1024

export interface ReadOptions {
  /** The files are a part of this document. */
  readonly base?: PartBase | undefined
  /** Leaves out the rules across fields, which take most of the time, because a node will check them. */
  readonly isSchemaOnly?: boolean
}

export function readSources(
  sources: readonly Source[],
  surroundings: Surroundings,
  { base, isSchemaOnly = false }: ReadOptions = {},
): FileReading {
  const readerFor = referenceReaders(surroundings)
  const all = sources.map((source) => readBytes(source.bytes, readerFor(source)))
  const unread = all.flatMap((reading, index) =>
    reading.ok ? [] : reading.problems.map((problem) => ({ ...problem, file: sources[index]!.file })),
  )
  if (unread.length > 0) return { ok: false, problems: unread }
  const readings = all.filter((reading) => reading.ok)
  const merged = mergeParts(
    base?.document ?? {},
    readings.map(({ value }) => value),
    base?.prune,
  )
  const inFile = (problem: Problem, place: Place | undefined): FileProblem => {
    if (place === undefined) return problem
    const reading = readings[place.part]!
    const there = { ...problem, field: place.field }
    return { ...withReference(there, reading), ...reading.locate(there), file: sources[place.part]!.file }
  }
  if (merged.problems.length > 0) {
    const problems = merged.problems.map(({ message, other, ...place }) => {
      const also =
        other === undefined ? message : `${message.replace(/ in two parts$/, '')} in ${sources[other]!.file}, too`
      return inFile({ field: place.field, message: also }, place)
    })
    return { ok: false, problems }
  }
  const locate = (problems: readonly Problem[]): readonly FileProblem[] =>
    problems.map((problem) =>
      inFile(
        problem,
        problem.field === '' && readings.length === 1 && base === undefined
          ? { part: 0, field: '' }
          : merged.origin(problem.field),
      ),
    )
  const spelling = (field: string): string | undefined => {
    const place = merged.origin(field)
    return place && readings[place.part]!.spelling(place.field)
  }
  const checkRules = (): readonly FileProblem[] => {
    const checked = validateInput(merged.value, { spelling })
    return checked.ok ? [] : locate(checked.problems)
  }
  const result = validateInput(merged.value, { spelling, isFragment: isSchemaOnly })
  if (!result.ok) return { ok: false, problems: isSchemaOnly ? checkRules() : locate(result.problems) }
  const exposed = clearCredentials(result.document).flatMap(({ field }) => {
    const place = merged.origin(field)
    const isReferenced = place !== undefined && readings[place.part]!.texts?.has(place.field) === true
    const name = /\/(?:headers|setRequest|setResponse|responseHeaders|cookies|query)\/\d+\/(value|equals)$/.exec(
      field,
    )?.[1]
    const message = `would be stored in clear and shown in diffs; write \`secret\` instead of \`${name}\``
    // A monitor's header has no `secret`: it names one of the monitor's `secrets`.
    return isReferenced && name !== undefined && !field.startsWith('/monitors/') ? { field, message } : []
  })
  if (exposed.length > 0) return { ok: false, problems: locate(exposed) }
  const { document, explicit } = result
  const bodyFor = (active: ConfigurationDocument): object =>
    active.operationalState === undefined ? document : withoutFilledSwitches(document, explicit)
  return { ok: true, isAddition: merged.isAddition, document, bodyFor, checkRules, locate }
}

/** Names the reference that gave a field its value, instead of quoting the value: it may be a misplaced secret. */
function withReference(problem: Problem, { texts }: Reading): Problem {
  // A value such as `host:port` has become several fields.
  const found = texts?.get(problem.field) ?? texts?.get(problem.field.replace(/\/[^/]*$/, ''))
  if (found === undefined) return problem
  const message = problem.message.replaceAll(String(describeValue(found.text)), 'another value')
  return { field: problem.field, message: `${found.reference}: ${message}` }
}

function readBytes(bytes: Uint8Array, read: ReadReference): Reading {
  const decoded = decodeText(bytes)
  if (!decoded.ok) {
    const { message, line, column } = decoded
    return { ok: false, problems: [{ field: '', message, line, column }] }
  }
  const json = readJson(decoded.text)
  if (json !== undefined) return json
  const reading = readValue(decoded.text, referenceTags)
  if (!reading.ok) return reading
  const { value, texts, problems } = resolveReferences(reading.value, read)
  if (problems.length === 0) return { ...reading, value, texts }
  return {
    ok: false,
    problems: problems.slice(0, ProblemList.limit).map((problem) => ({ ...problem, ...reading.locate(problem) })),
  }
}

/** Parses JSON natively, which allows larger documents. The YAML parser supplies line numbers for both formats. */
function readJson(text: string): ValueReading | undefined {
  if (!/^\s*\{/.test(text)) return undefined
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    return undefined
  }
  let lines = text.length <= maxCheckedJsonLength ? readValue(text) : undefined
  // Of a repeated key, `JSON.parse` drops all values but the last.
  if (lines?.ok === false && lines.problems.some(({ field }) => field !== '')) return lines
  return {
    ok: true,
    value,
    spelling: (field) => {
      lines ??= readValue(text)
      return lines.ok ? lines.spelling(field) : undefined
    },
    locate: (problem) => {
      lines ??= readValue(text)
      return lines.ok ? lines.locate(problem) : { line: 1, column: 1 }
    },
  }
}
