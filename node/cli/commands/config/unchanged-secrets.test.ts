import test from 'ava'
import { mapSecrets } from '../../../config/export/meaning.ts'
import { secretsOfFile, updateYaml } from '../../../config/export/update.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { parseYaml } from '../../../config/yaml/yaml.ts'
import { compareSecrets } from './unchanged-secrets.ts'

const file = (name, secret) =>
  `sites:\n  - {name: ${name}, hosts: [a.test], servers: [10.0.0.1:80], headers: {setRequest: [{name: X-Key, secret: ${secret}}]}}\n`
const seal = ({ text }) =>
  text.startsWith('sealed:') ? text : `sealed:${Buffer.from(text.padEnd(32)).toString('base64url')}`
const readReference = () => 'first-token-1234'

async function exported(name, secret) {
  const document = mapSecrets(parseYaml(file(name, secret)).document, seal)
  const api = {
    call: async (_method, _path, { body }) => ({
      valid: true,
      changes: sameValue(mapSecrets(body, seal), document) ? [] : [{}],
    }),
  }
  const written = file('shop', '!env KEY')
  const { sealedOf } = await compareSecrets(api, secretsOfFile(written, readReference), { document, revision: 1 })
  return updateYaml(written, document, { readReference, sealedOf })
}

test('bug: an export keeps the reference of a renamed site, unless the secret has changed too', async (t) => {
  t.deepEqual(await exported('store', readReference()), { ok: true, text: file('store', '!env KEY') })
  const changed = await exported('store', 'second-token-1234')
  t.regex(changed.text, /secret: "?sealed:/)
  t.is(changed.replaced.length, 1)
})
