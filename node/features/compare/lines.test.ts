import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { readLines } from './lines.ts'

test('a log in UTF-8, UTF-16 or gzip gives the same lines, also when it arrives byte by byte', async (t) => {
  const wide = (): Buffer => Buffer.from('\ufeffa\r\nb\n', 'utf16le')
  for (const bytes of [Buffer.from('a\r\nb\n'), wide(), wide().swap16(), gzipSync(wide())]) {
    const lines: string[] = []
    for await (const line of readLines(Readable.from([...bytes].map((byte) => Buffer.of(byte))))) lines.push(line)
    t.deepEqual(lines, ['a', 'b'])
  }
})
