import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { codeSigning, makeSigner, type TestSigner } from '../agent/testing/signers.ts'
import { keyringWarning } from './keys.ts'

test('a build warns if its keyring trusts a CA, and not for a code-signing or self-signed certificate', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-keys-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const warningOf = ({ certificate }: TestSigner) => {
    const pem = readFileSync(certificate, 'utf8')
    return keyringWarning(pem, new X509Certificate(pem))
  }
  const root = makeSigner(join(folder, 'root'), [])
  t.regex(warningOf(makeSigner(join(folder, 'any'), ['basicConstraints=CA:FALSE'], root, root))!, /from CN=root\./)
  t.is(warningOf(makeSigner(join(folder, 'code'), codeSigning, root, root)), undefined)
  t.is(warningOf(root), undefined)
})
