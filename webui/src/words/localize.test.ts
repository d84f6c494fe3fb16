import test from 'ava'
import { messageNameOf } from '../../../messages/en/findings.ts'
import i18next from 'i18next'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { about, anyOf, clauses, sentence } from '../../../messages/en/common.ts'
import { defineMessages } from '../../../messages/message.ts'
import { causes, remedies } from '../../../node/observe/findings/texts.ts'
import '../../fixture/features.ts'
import { localize, serverCatalog } from './localize.ts'
import { chooseParticles } from './particles.ts'

const serverKo = await serverCatalog()
const root = join(import.meta.dirname, '../../..')
const example = defineMessages('example', {
  inUse: 'port {{port}} is in use',
  noPool: 'there is no pool named "{{name}}"',
  down: { one: '{{count}} member is down', other: '{{count}} members are down' },
  newer: 'only a newer node says this',
})
const exampleKo = {
  inUse: '포트 {{port}}을(를) 사용 중입니다.',
  noPool: '이름이 "{{name}}"인 풀이 없습니다.',
  down: '멤버 {{count}}개가 다운되었습니다.',
}
await i18next
  .use({ type: 'postProcessor', name: 'particles', process: chooseParticles })
  .init({
    lng: 'ko',
    postProcess: ['particles'],
    interpolation: { escapeValue: false },
    resources: { ko: { server: { ...serverKo, example: exampleKo } } },
  })
const korean = (message) => localize(message.text, JSON.parse(JSON.stringify(message)))

test('a message is translated by its code, with the messages inside it', (t) => {
  t.is(korean(example.inUse({ port: 80 })), '포트 80을 사용 중입니다.')
  const both = sentence(clauses([example.inUse({ port: 82 }), example.down({ count: 1 })]))
  t.is(both.text, 'Port 82 is in use; 1 member is down.')
  t.is(korean(both), '포트 82를 사용 중입니다. 멤버 1개가 다운되었습니다.')
  t.is(korean(anyOf(['a', 'b', 'c'])), 'a, b 또는 c')
})

test('text without a code, and a code that this console does not know, stay English', (t) => {
  t.is(localize('port 80 is in use', undefined), 'port 80 is in use')
  t.is(korean(about('n1', example.newer())), 'n1: only a newer node says this')
})

test("a user's text is never read as a template", (t) => {
  for (const name of ['{{name}}', '$t(example.inUse)', '$& $1', '<b>']) {
    t.is(example.noPool({ name }).text, `there is no pool named "${name}"`)
    t.is(korean(example.noPool({ name })), `이름이 "${name}"인 풀이 없습니다.`)
  }
  t.is(korean(about('{{message}}', 'x')), '{{message}}: x')
})

const placeholders = (template) => [...new Set(JSON.stringify(template).match(/\{\{\w+\}\}/g))].sort()
const sources = globSync('{messages,consensus,vip,node,appliance-image}/**/*.ts', { cwd: root })
  .filter((file) => !/\.test\.ts$|\/(dist|testing)\//.test(file))
  .map((file) => readFileSync(join(root, file), 'utf8'))
  .join('\n')
const used = new Set(sources.match(/\w+Messages\.\w+/g))
// The texts of a finding are looked up by its code. The generated reference lists all codes.
const findingCodes = readFileSync(join(root, 'docs/reference/findings.md'), 'utf8').match(/(?<=^\| `)[\w-]+/gm)
for (const name of findingCodes.map(messageNameOf)) used.add(`findingsMessages.${name}`).add(`remediesMessages.${name}`)

for (const file of globSync(['messages/en/*.ts', 'node/features/*/messages/*en.ts'], { cwd: root })) {
  const [name, own] = Object.entries(await import(join(root, file))).find(([name]) => name.endsWith('Messages'))
  const area = name.slice(0, -'Messages'.length)
  // Features add their findings to two of the core's areas.
  const catalog = { findings: causes, remedies }[area] ?? own

  test(`${area}: every message has a Korean text with the same parameters`, (t) => {
    t.deepEqual(
      Object.fromEntries(Object.entries(serverKo[area]).map(([name, text]) => [name, placeholders(text)])),
      Object.fromEntries(Object.entries(catalog).map(([name, { template }]) => [name, placeholders(template)])),
    )
  })

  test(`${area}: every message is used`, (t) => {
    t.deepEqual(
      Object.keys(catalog).filter((name) => !used.has(`${area}Messages.${name}`)),
      [],
    )
  })
}
