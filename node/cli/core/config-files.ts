/** Reads configuration from a file, a directory or stdin: a whole document, or a part to merge into the active one. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Place } from '../../config/change/merge.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { decodeText } from '../../config/values/text.ts'
import type { ValueReading } from '../../config/yaml/yaml.ts'
import { exit, Failure, printable, type Terminal } from './terminal.ts'

export interface FileProblem extends Problem {
  /** Undefined if the problem is in the active configuration and not in a file. */
  readonly file?: string
}

export type FileReading =
  | {
      readonly ok: true
      readonly document: ConfigurationDocument
      /** Adds the file and line to problems that the cluster reported. */
      locate(problems: readonly Problem[]): readonly FileProblem[]
    }
  | { readonly ok: false; readonly problems: readonly FileProblem[] }

/** The document that a partial configuration is merged into, and the names that it owns (`mergeParts`). */
export interface PartBase {
  readonly document: ConfigurationDocument
  readonly prune: readonly string[]
}

interface Source {
  readonly file: string
  readonly bytes: Uint8Array
}

/** Reads and checks. `base`: the files are a part of the document. Throws `Failure` when there is nothing to read. */
export async function readFiles(path: string, terminal: Terminal, base?: PartBase): Promise<FileReading> {
  const sources = await sourcesOf(path, terminal)
  // Building the schema takes longer than all else in most commands that import this file.
  const { mergeParts } = await import('../../config/change/merge.ts')
  const { validateInput } = await import('../../config/typed.ts')
  const { readValue } = await import('../../config/yaml/yaml.ts')
  const readings = sources.map(({ bytes }) => readBytes(bytes, readValue))
  const unread = readings.flatMap((reading, index) =>
    reading.ok ? [] : reading.problems.map((problem) => ({ ...problem, file: sources[index]!.file })),
  )
  if (unread.length > 0) return { ok: false, problems: unread }
  const merged = mergeParts(
    base?.document ?? {},
    readings.map((reading) => (reading.ok ? reading.value : undefined)),
    base?.prune,
  )
  const inFile = (problem: Problem, place: Place | undefined): FileProblem => {
    const reading = place === undefined ? undefined : readings[place.part]
    if (place === undefined || reading?.ok !== true) return problem
    const there = { ...problem, field: place.field }
    return { ...there, ...reading.locate(there), file: sources[place.part]!.file }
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
    const reading = place === undefined ? undefined : readings[place.part]
    return place !== undefined && reading?.ok === true ? reading.spelling(place.field) : undefined
  }
  const result = validateInput(merged.value, { spelling })
  return result.ok ? { ok: true, document: result.document, locate } : { ok: false, problems: locate(result.problems) }
}

/** One line each: `FILE:LINE:COLUMN: FIELD: MESSAGE`. */
export function problemLines(problems: readonly FileProblem[]): string {
  return problems
    .map(({ file, field, message, line, column }) => {
      const place =
        file === undefined ? 'the configuration' : line === undefined ? file : `${file}:${line}:${column ?? 1}`
      return printable(`${place}: ${field === '' ? '' : `${field}: `}${message}`)
    })
    .join('\n')
}

/** All of standard input. */
export async function inputBytes(terminal: Terminal): Promise<Uint8Array> {
  return (await terminal.readInputBytes?.()) ?? Buffer.from(await terminal.readInput())
}

/** Reads a file, or standard input for `-`. Throws `Failure` if it cannot be read. */
export async function fileBytes(file: string, terminal: Terminal): Promise<Uint8Array> {
  try {
    return file === '-' ? await inputBytes(terminal) : readFileSync(resolve(terminal.cwd, file))
  } catch (error) {
    throw new Failure(`${file} cannot be read: ${(error as Error).message}`)
  }
}

/** The text of a file. Throws `Failure`, with the line, when its encoding cannot be read. */
export function textOf(file: string, bytes: Uint8Array): string {
  const decoded = decodeText(bytes)
  if (!decoded.ok) throw new Failure(problemLines([{ ...decoded, file, field: '' }]))
  return decoded.text
}

async function sourcesOf(path: string, terminal: Terminal): Promise<readonly Source[]> {
  try {
    if (path === '-') return [{ file: '-', bytes: await inputBytes(terminal) }]
    const full = resolve(terminal.cwd, path)
    if (!statSync(full).isDirectory()) return [{ file: path, bytes: readFileSync(full) }]
    const names = readdirSync(full)
      .filter((name) => /^[^.].*\.(ya?ml|json)$/.test(name))
      .toSorted()
    if (names.length === 0)
      throw new Failure(
        `${path} has no files`,
        exit.error,
        'The names of configuration files end in .yaml, .yml or .json.',
      )
    return names.map((name) => ({ file: join(path, name), bytes: readFileSync(join(full, name)) }))
  } catch (error) {
    if (error instanceof Failure) throw error
    throw new Failure(`${path} cannot be read: ${(error as Error).message}`)
  }
}

function readBytes(bytes: Uint8Array, readValue: (text: string) => ValueReading): ValueReading {
  const decoded = decodeText(bytes)
  if (decoded.ok) return readText(decoded.text, readValue)
  const { message, line, column } = decoded
  return { ok: false, problems: [{ field: '', message, line, column }] }
}

/** Parses JSON natively, which allows larger documents. The YAML parser supplies line numbers for both formats. */
function readText(text: string, readValue: (text: string) => ValueReading): ValueReading {
  if (!/^\s*\{/.test(text)) return readValue(text)
  try {
    const value: unknown = JSON.parse(text)
    let lines: ValueReading | undefined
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
  } catch {
    return readValue(text)
  }
}
