/** The example's role mapping. ../interop/ldap.system.test.ts runs the example against a real server. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { validateDocument } from '../../node/config/validate.ts'
import { roleOf } from '../../node/features/directory/names.ts'

test('the example is valid, and gives the highest matching role', (t) => {
  const file = join(import.meta.dirname, '../../docs/examples', 'directory.yaml')
  const result = validateDocument(parse(readFileSync(file, 'utf8')))
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  const directory = result.document.directory!
  t.is(roleOf(['cn=staff,dc=example,dc=com', 'cn=lb-operators,dc=example,dc=com'], directory), 'operator')
  t.is(roleOf(['cn=lb-admins,ou=other,dc=example,dc=com'], directory), undefined)
})
