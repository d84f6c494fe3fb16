import test from 'ava'
import '../../fixture/features.ts'
import { features } from '../features/installed.ts'
import { makeFormat } from '../display/format.ts'
import { alarmsEn } from './catalogs/alarms-en.ts'
import { alarmsKo } from './catalogs/alarms-ko.ts'
import { concurrencyEn } from './catalogs/concurrency-en.ts'
import { concurrencyKo } from './catalogs/concurrency-ko.ts'
import { discoveryEn } from './catalogs/discovery-en.ts'
import { discoveryKo } from './catalogs/discovery-ko.ts'
import { edgeEn } from './catalogs/edge-en.ts'
import { edgeKo } from './catalogs/edge-ko.ts'
import { en } from './catalogs/en.ts'
import { filterFormsEn } from './catalogs/filter-forms-en.ts'
import { filterFormsKo } from './catalogs/filter-forms-ko.ts'
import { forwardingEn } from './catalogs/forwarding-en.ts'
import { forwardingKo } from './catalogs/forwarding-ko.ts'
import { rulesEn } from './catalogs/rules-en.ts'
import { rulesKo } from './catalogs/rules-ko.ts'
import { chooseParticles } from './particles.ts'
import { ko } from './catalogs/ko.ts'
import { pagesEn } from './catalogs/pages-en.ts'
import { pagesKo } from './catalogs/pages-ko.ts'
import { quorumEn } from './catalogs/quorum-en.ts'
import { quorumKo } from './catalogs/quorum-ko.ts'
import { networkEn } from './catalogs/network-en.ts'
import { networkKo } from './catalogs/network-ko.ts'
import { requestsEn } from './catalogs/requests-en.ts'
import { requestsKo } from './catalogs/requests-ko.ts'
import { setupEn } from './catalogs/setup-en.ts'
import { setupKo } from './catalogs/setup-ko.ts'

test('Korean particles are chosen by the preceding sound', (t) => {
  t.is(chooseParticles('리비전 3을(를) 적용'), '리비전 3을 적용')
  t.is(chooseParticles('리비전 2을(를) 적용'), '리비전 2를 적용')
  t.is(chooseParticles('리비전 7(으)로 롤백'), '리비전 7로 롤백')
  t.is(chooseParticles('리비전 6(으)로 롤백'), '리비전 6으로 롤백')
  t.is(chooseParticles('서울(으)로'), '서울로')
  t.is(chooseParticles('부산(으)로'), '부산으로')
  t.is(chooseParticles('노드 haechi-1이(가)'), '노드 haechi-1이')
  t.is(chooseParticles('VIP(10.0.0.2)을(를)'), 'VIP(10.0.0.2)를')
  t.is(chooseParticles('이름 "db-2"은(는)'), '이름 "db-2"는')
  t.is(chooseParticles('풀 web을(를)'), '풀 web을(를)', 'the reading of a Latin word is not known')
})

test('bug: Korean has 헬스 체크 for health checks, and 점검 only for maintenance', (t) => {
  const texts = (words: object, path = ''): [string, string][] =>
    Object.entries(words).flatMap(([key, value]): [string, string][] =>
      typeof value === 'string' ? [[path + key, value]] : texts(value as object, `${path}${key}.`),
    )
  for (const [english, korean] of [
    [en, ko],
    [pagesEn, pagesKo],
    [setupEn, setupKo],
  ] as const) {
    const originals = new Map(texts(english))
    for (const [key, text] of texts(korean)) {
      t.notRegex(text, /상태 (검사|점검)/, key)
      if (text.includes('점검')) t.regex(`${key} ${originals.get(key)}`, /maintenance/i, key)
    }
  }
})

/** Placeholders of each text, by path. */
function placeholders(words: object, path = ''): Map<string, string> {
  const found = new Map<string, string>()
  for (const [key, value] of Object.entries(words)) {
    if (typeof value === 'string')
      found.set(
        `${path}${key}`,
        [...value.matchAll(/\{\{(\w+)\}\}/g)]
          .map((match) => match[1])
          .sort()
          .join(),
      )
    else for (const [inner, names] of placeholders(value as object, `${path}${key}.`)) found.set(inner, names)
  }
  return found
}

test('every text has the same placeholders in both languages', async (t) => {
  const ofFeatures = await Promise.all(
    features.flatMap(({ words }) => words ?? []).map(async (words) => [(await words.en()).en, (await words.ko()).ko]),
  )
  const labels = features.flatMap((feature) => Object.entries(feature.labels ?? {}))
  for (const [one, other] of [
    ...ofFeatures,
    ...labels.map(([key, texts]) => texts.map((text) => ({ [key]: text }))),
    [alarmsEn, alarmsKo],
    [concurrencyEn, concurrencyKo],
    [en, ko],
    [pagesEn, pagesKo],
    [discoveryEn, discoveryKo],
    [filterFormsEn, filterFormsKo],
    [edgeEn, edgeKo],
    [forwardingEn, forwardingKo],
    [rulesEn, rulesKo],
    [requestsEn, requestsKo],
    [setupEn, setupKo],
    [quorumEn, quorumKo],
    [networkEn, networkKo],
  ] as const) {
    const english = placeholders(one)
    for (const [key, names] of placeholders(other)) t.is(names, english.get(key) ?? '(missing)', key)
  }
})

test('figures have a unit and no false precision', (t) => {
  const format = makeFormat('en', { d: 'd', h: 'h', min: 'min', s: 's', ms: 'ms' })
  t.is(format.rate(0), '0')
  t.is(format.rate(0.01), '<0.1')
  t.is(format.rate(99.94), '99.9')
  t.is(format.rate(99.96), '100')
  t.is(format.rate(12345.6), '12,346')
  t.deepEqual(format.speed(999.96), { value: '1.0', unit: 'kB/s' })
  t.deepEqual(format.memory(64 * 1024 * 1024), { value: '64.0', unit: 'MiB' })
  t.is(format.span(999), '999 ms')
  t.is(format.span(61_000), '1 min 1 s')
  t.is(format.span(3_600_000 * 3 + 60_000 * 12), '3 h 12 min')
  t.is(format.span(86_400_000 * 3), '3 d')
})
