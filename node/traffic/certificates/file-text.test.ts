import test from 'ava'
import { textOfFile } from './file-text.ts'

test('DER becomes base64, and PEM stays', (t) => {
  t.is(textOfFile(Uint8Array.of(0x30, 0x82, 0xff)), 'MIL/')
  t.is(textOfFile(Buffer.from('0 s:CN=a\n-----BEGIN X')), '0 s:CN=a\n-----BEGIN X')
})

test('UTF-16 that PowerShell appended to a UTF-8 file is read with it', (t) => {
  t.is(textOfFile(Buffer.concat([Buffer.from('a\n'), Buffer.from('\ufeffb\n', 'utf16le')])), 'a\nb\n')
})
