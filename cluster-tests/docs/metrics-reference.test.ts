import test from 'ava'
import { readFileSync } from 'node:fs'
import { placeholder } from '../release/metrics-input.ts'
import { declarationsIn, declaredMetrics, samplePage } from './metric-declarations.ts'
import { metricTopics } from './metric-topics.ts'
import { metricsReference, metricsReferenceFile, parseLabels } from './metrics-reference.ts'

const declared = declaredMetrics()
const entries = metricTopics.flatMap(({ metrics }) => Object.entries(metrics))
const labelsByMetric = new Map(entries.map(([name, [labels]]) => [name, parseLabels(labels)]))

test('docs/reference/metrics.md is up to date (node cluster-tests/docs/metrics-reference.ts)', (t) => {
  t.is(readFileSync(metricsReferenceFile, 'utf8'), metricsReference(declared))
})

test('a new, removed or unreadable metric fails the generator', (t) => {
  const added = declarationsIn('a.ts', "page.gauge('haechi_new', 'A new metric.', 1)")[0]!
  t.throws(() => metricsReference(new Map(declared).set(added.name, added)), { message: /haechi_new needs one entry/ })
  t.throws(() => metricsReference(new Map()), { message: /not in the code/ })
  for (const source of ["page.gauge('haechi_new', help, 1)", "page.gauge(`haechi_${kind}_new`, 'Help.', 1)"])
    t.throws(() => declarationsIn('a.ts', source), { message: /needs a literal name/ })
})

test('the samples of the core have the documented labels and values', (t) => {
  for (const [line, name, text = ''] of samplePage.matchAll(/^(haechi_\w+)(?:\{(.*)\})? /gm)) {
    if (/_(bucket|sum)$/.test(name!)) continue
    const documented = labelsByMetric.get(name!.replace(/_count$/, ''))!
    const labels = new Map([...text.matchAll(/(\w+)="([^"]*)"/g)].map(([, label, value]) => [label!, value!]))
    t.is([...labels.keys()].join(), [...documented.keys()].join(), line)
    for (const [label, value] of labels) t.true(value === placeholder || documented.get(label)!.includes(value), line)
  }
})

test('each documented label occurs in the file that declares its metric', (t) => {
  for (const { name, source } of declared.values()) {
    // The metrics of sites are declared in a table, apart from the code that labels them.
    if (source === undefined || name.startsWith('haechi_site_')) continue
    for (const label of labelsByMetric.get(name)!.keys())
      t.true(new RegExp(`[ ']${label}([,:']| })`).test(source), `${name}: ${label}`)
  }
})
