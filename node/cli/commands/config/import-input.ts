/** Reads the file that `haechi import` is given, which is a text or a UCS archive, and finds its format. */
import { createReadStream } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { ucsMessages } from '../../../../messages/en/ucs.ts'
import type { Files } from '../../../import/draft/files.ts'
import { isUcs, readUcs, ucsLimits, type Ucs } from '../../../import/f5/archive/ucs.ts'
import { formatOf, type Format } from '../../../import/conversion.ts'
import { isNetScaler } from '../../../import/netscaler.ts'
import { exit, Failure, printable, type Terminal } from '../../core/terminal.ts'
import { diskFiles, importedText } from './import-files.ts'
import { inputBytes } from '../../core/config-files.ts'

export interface Input {
  readonly name: string
  readonly text: string
  readonly format: Format
  readonly files: Files
  readonly archive?: Ucs
}

/** For all formats but F5's. */
const maxFileBytes = 4 * 1024 * 1024

/** @param name `-` for standard input */
export async function inputOf(name: string, chosen: Format | undefined, terminal: Terminal): Promise<Input> {
  const unreadable = (cause: string): Failure => new Failure(`${name} cannot be read: ${printable(cause)}`)
  const content = await read(chunksOf(name, terminal)).catch((error: Error) => {
    throw unreadable(error.message)
  })
  if (typeof content !== 'string') {
    if ((chosen ?? 'f5') !== 'f5') throw new Failure(`${name} is a UCS archive, whose format is f5`, exit.usage)
    return { name, text: content.text, format: 'f5', files: content.store.dataGroups, archive: content }
  }
  if (isNetScaler(content)) throw unreadable(ucsMessages.netScaler().text)
  const format = chosen ?? formatOf(content)
  if (format !== 'f5' && Buffer.byteLength(content) > maxFileBytes)
    throw unreadable(`it has more than ${maxFileBytes} bytes`)
  if (format === undefined) {
    throw new Failure(
      `${name} was not recognized as a haproxy.cfg, nginx.conf, keepalived.conf or bigip.conf`,
      exit.error,
      'Specify the format with --format.',
    )
  }
  const directory = name === '-' ? terminal.cwd : dirname(resolve(terminal.cwd, name))
  return { name, text: content, format, files: diskFiles(directory, terminal.cwd) }
}

async function* chunksOf(name: string, terminal: Terminal): AsyncGenerator<Uint8Array> {
  if (name === '-') yield await inputBytes(terminal)
  else yield* createReadStream(resolve(terminal.cwd, name))
}

/** An archive is streamed, because most of it is not needed. */
async function read(chunks: AsyncGenerator<Uint8Array>): Promise<string | Ucs> {
  const parts: Uint8Array[] = []
  async function* fromStart(): AsyncGenerator<Uint8Array> {
    yield* parts
    yield* chunks
  }
  let bytes = 0
  for await (const chunk of chunks) {
    parts.push(chunk)
    if (parts.length === 1 && isUcs(chunk)) return await readUcs(fromStart())
    if ((bytes += chunk.length) > ucsLimits.fileBytes) throw new Error(`it has more than ${ucsLimits.fileBytes} bytes`)
  }
  return importedText(Buffer.concat(parts))
}
