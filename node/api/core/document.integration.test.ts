import test from 'ava'
import { readDocument, YamlText } from './document.ts'

const yaml = (pools: number): string =>
  `haechi: 1\npools:\n${Array.from({ length: pools }, (_, i) => `  - name: pool-${i}\n    members:\n      - { name: a, address: 192.0.2.1, port: 80 }\n`).join('')}`

test.serial('parsing large YAML does not block the event loop', async (t) => {
  let turns = 0
  const timer = setInterval(() => turns++, 1)
  // Large enough to block the event loop if it were parsed on this thread.
  const result = await readDocument(new YamlText(`haechi: 1\npools: [${'[], '.repeat(50_000)}]\n`))
  clearInterval(timer)
  t.false(result.ok)
  t.true(turns > 5, `${turns} turns`)
})

test.serial('small and large YAML are parsed to the same result', async (t) => {
  for (const pools of [2, 900]) {
    const result = await readDocument(new YamlText(yaml(pools)))
    t.true(result.ok, JSON.stringify(result).slice(0, 500))
    if (result.ok) t.is(result.document.pools.length, pools)
  }
})

test.serial('problems of a large document name line and column', async (t) => {
  const result = await readDocument(new YamlText(`${yaml(900)}listeners: 5\n`))
  t.false(result.ok)
  if (!result.ok) t.is(result.problems[0]?.line, 2 + 900 * 3 + 1)
})

test.serial('large documents beyond the queue limit are refused, and later ones are accepted again', async (t) => {
  const text = new YamlText(yaml(700))
  const results = await Promise.allSettled(Array.from({ length: 12 }, () => readDocument(text)))
  t.is(results.filter((result) => result.status === 'fulfilled' && result.value.ok).length, 8)
  const refused = results.find((result) => result.status === 'rejected')
  t.is((refused?.reason as { statusCode?: number } | undefined)?.statusCode, 429)
  t.true((await readDocument(text)).ok)
})
