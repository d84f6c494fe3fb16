/** Reads configuration from files, directories or stdin: a whole document, or a part to merge into the active one. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { Option } from 'commander'
import { decodeText } from '../../config/values/text.ts'
import type { FileProblem, FileReading, ReadOptions } from './config-reading.ts'
import { sourcesOf } from './config-sources.ts'
import { Failure, printable, type Terminal } from './terminal.ts'

export const filesHelp = 'YAML or JSON; a directory: all such files in and below it; - for standard input'

/** An option whose value is the list of paths for `readFiles`. */
export const filesOption = (description: string = filesHelp, flags = '-f, --file <file>'): Option =>
  new Option(flags, `${description}; can be repeated`).argParser((path: string, earlier: readonly string[] = []) => [
    ...earlier,
    path,
  ])

/** Reads and checks. Throws `Failure` when there is nothing to read. */
export async function readFiles(
  paths: readonly string[],
  terminal: Terminal,
  options?: ReadOptions,
): Promise<FileReading> {
  const sources = sourcesOf(
    paths.filter((path) => path !== '-'),
    terminal.cwd,
  )
  if (paths.includes('-')) sources.push({ file: '-', bytes: await inputBytes(terminal) })
  // Building the schema takes longer than all else in most commands that import this file.
  return (await import('./config-reading.ts')).readSources(sources, terminal, options)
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
