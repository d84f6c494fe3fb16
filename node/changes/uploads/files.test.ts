/** Replacements of databases and rule sets: each refusal, and the ordinary update that looks like it. */
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { writeTar } from '../../services/archives/tar.ts'
import type { PackedFile } from '../../state/uploads/uploads.ts'
import { makeDatabase } from '../../traffic/proxy/testing/mmdb.ts'
import { fileHazards } from './hazards.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

async function effectsOf(kind: string, guards: object, before: Buffer, after: Buffer): Promise<string> {
  const result = validateDocument({
    geoDatabases: { country: 'file', asn: 'file' },
    pools: [{ name: 'web', members: [] }],
    listeners: [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', ...guards }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const file = (bytes: Buffer, sha256: string) =>
    ({ name: 'file', kind, sha256, chunks: [gzipSync(bytes)] }) as unknown as PackedFile
  const hazards = await fileHazards(revisionOf(result.document), file(before, 'a'), file(after, 'b'))
  return hazards.map(({ kind: effect, message }) => `${effect} ${message.text}`).join('\n')
}

test('a database that loses most networks of a rule is a hard effect, and one that moves a few is not', async (t) => {
  const [kr, no] = [
    { country_code: 'KR', asn: 1 },
    { country_code: 'NO', asn: 2 },
  ]
  const networks = { '192.0.2.0/25': kr, '192.0.2.128/25': no, '203.0.113.64/26': kr, '2001:db8:1::/48': kr }
  const replace = (geo: object, next: Parameters<typeof makeDatabase>[0]) =>
    effectsOf('mmdb', { geo }, makeDatabase(networks), makeDatabase(next))
  const partial = { '192.0.2.0/25': kr, '192.0.2.128/25': no }
  t.regex(await replace({ denyCountries: ['kr'] }, partial), /^guard-removed .* of KR, .* no longer denied/)
  t.regex(await replace({ allowAsns: [1] }, partial), /^requests-refused .* of 1, .* no longer allowed/)
  t.is(await replace({ denyCountries: ['NO', 'SE'] }, partial), '')
  for (const moved of Object.keys(networks))
    t.is(await replace({ denyCountries: ['KR'] }, { ...networks, [moved]: no }), '')
})

test('a rule set that no longer blocks is a hard effect, and a tuned one is not', async (t) => {
  const own = (id: number) => `SecRule REQUEST_URI "@contains /${id}" \\\n  "id:${id},phase:1,deny"\n`
  const replace = (before: string | Buffer, after: string | Buffer, mode = 'block') =>
    effectsOf('waf-rules', { waf: { ruleSet: 'file', mode } }, Buffer.from(before), Buffer.from(after))
  t.is(await replace(own(1) + own(2), `${own(3)}SecRuleRemoveById 942100 920000-920999\n`), '')
  t.regex(await replace(own(1), `# ${own(1).replace('\\\n', '')}`), /^guard-removed .*no blocking rule of your own/)
  for (const removal of ['ById 1 940000-950000', 'ByTag "OWASP_CRS"'])
    t.regex(await replace(own(1), `${own(1)}SecRuleRemove${removal}\n`), /^guard-removed .*rule 949110/)
  t.is(await replace(own(1), '# none\n', 'detect'), '')

  const archive = (...ids: number[]) =>
    writeTar(ids.map((id) => ({ name: `crs/rules/${id}.conf`, type: 'file', content: Buffer.from(own(id)) })) as never)
  t.is(await replace(await archive(942_100, 949_110), gzipSync(await archive(949_110))), '')
  t.regex(await replace(await archive(942_100, 949_110), await archive(942_100)), /rule 949110/)
})
