import { join } from 'node:path'
import test from 'ava'
import { licenceText } from './licences.ts'
import { repository, runtimePackage } from './places.ts'
import { BuildFailure } from './programs.ts'

const textOf = (name: string, folder: string = join(repository, 'node_modules', name)): Promise<string> =>
  licenceText({ name, version: '1.0.0', licence: 'MIT' }, folder)

test("Node.js's text covers its libraries, and texts in subfolders are found", async (t) => {
  t.regex(await textOf(runtimePackage), /OpenSSL, located at deps\/openssl/)
  t.regex(await textOf('pretendard'), /SIL OPEN FONT LICENSE/)
  t.regex(await textOf('classic-level'), /The LevelDB Authors/)
})

test('a library without a text is listed with its declared licence, and Node.js without one is refused', async (t) => {
  // This folder has licences.ts, which is code.
  const folder = import.meta.dirname
  t.is(await textOf('a', folder), 'a 1.0.0\nDeclared licence: MIT\n\nThe package contains no licence text.\n')
  await t.throwsAsync(textOf(runtimePackage, folder), { instanceOf: BuildFailure, message: /has no LICENSE/ })
})
