/** Files as editors and shells save them. */
import test from 'ava'
import { decodeText, textOfBytes } from './text.ts'

const text = '# 점검 중 \ufffd 🙂\nhaechi: 1\n'

test('UTF-8 and UTF-16 give the same text, with any byte order mark and line end', (t) => {
  for (const mark of ['', '\ufeff']) {
    for (const end of ['\n', '\r\n', '\r']) {
      const saved = mark + text.replaceAll('\n', end)
      for (const bytes of [Buffer.from(saved), Buffer.from(saved, 'utf16le'), Buffer.from(saved, 'utf16le').swap16()]) {
        t.deepEqual(decodeText(bytes), { ok: true, text })
        t.is(textOfBytes(bytes), text)
      }
    }
  }
  t.deepEqual(decodeText(Buffer.from('\ufeffa\n\ufeffb')), { ok: true, text: 'a\nb' })
  t.deepEqual(decodeText(new Uint8Array()), { ok: true, text: '' })
})

test('other encodings are refused with line and cause', (t) => {
  const refusal = (bytes: Uint8Array): string => {
    const result = decodeText(bytes)
    return result.ok ? 'accepted' : `${result.line}:${result.column} ${result.message}`
  }
  t.regex(refusal(Buffer.from('a: 1\rb: caf\xe9\r', 'latin1')), /^2:7 the text is not UTF-8/)
  t.regex(refusal(Buffer.concat([Buffer.from('\ufffd\n\n# '), Buffer.of(0xc1, 0xa1)])), /^3:3 the text is not UTF-8/)
  t.regex(refusal(Buffer.from('\ufeffa\nbc', 'utf16le').subarray(0, -1)), /^2:2 .*truncated UTF-16/)
  t.regex(refusal(Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)), /^1:1 .* is UTF-32/)
  t.regex(refusal(Buffer.of(0, 0, 0xfe, 0xff, 0, 0, 0, 0x61)), /^1:1 .* is UTF-32/)
  t.regex(refusal(Buffer.concat([Buffer.from('ab\n'), Buffer.from('cd', 'utf16le')])), /^2:2 found a NUL byte/)
})
