import test from 'ava'
import '../fixture/features.ts'
import { edgeTabs } from '../src/features/installed.ts'
import { createSearch, sectionIndex } from '../src/manual/model.ts'
import { search as searchPalette } from '../src/shell/palette-search.ts'
import { helpFor, places } from '../src/shell/places.ts'
import { linksIn, renderManual, renderSections, titlesOf } from './render.ts'

const pages = renderManual()
const pageOf = (id: string) => pages.find((page) => page.id === id)
const exists = (id = '', anchor = ''): boolean =>
  pageOf(id) !== undefined && (anchor === '' || sectionIndex(pageOf(id)!, anchor) >= 0)

test('every page and tab of the console has a help link that leads into the manual', (t) => {
  const urls = [
    '/setup',
    ...places().flatMap(({ href, detail }) => (detail === undefined ? href : [href, `${href}/name`])),
    ...edgeTabs().map(({ name }) => `/edge?view=${name}`),
  ]
  for (const url of urls.filter((one) => one !== '/manual')) {
    const [path = '', query = ''] = url.split('?')
    const help = helpFor(path, query)
    t.true(help !== '' && exists(...help.split('#')), `${url}: ${help}`)
  }
  t.is(helpFor('/pools/shop', ''), 'pools/health')
  t.is(helpFor('/sites/shop.example.com', ''), 'monitoring/site-page')
  t.is(helpFor('/edge', 'view=cache'), 'filters/cache')
})

test('every rendered link leads to a page and a section', (t) => {
  const links = pages.flatMap(({ en, ko = [] }) => linksIn([...en, ...ko]))
  t.true(links.some(({ id }) => id === 'examples/basic.yaml'))
  t.deepEqual(
    links.filter(({ id, anchor }) => !exists(id, anchor)),
    [],
  )
})

test('docs/README.md and its translation list every page for operators', (t) => {
  for (const index of [pageOf('')!.en, pageOf('')!.ko!]) {
    const listed = new Set(['', ...linksIn(index).map(({ id }) => id)])
    t.deepEqual(
      pages.filter(({ id, kind }) => kind !== 'appendix' && !listed.has(id)).map(({ id }) => id),
      [],
    )
  }
})

test('every guide has a translation with the same sections and table rows', (t) => {
  for (const { id, en, ko = [] } of pages.filter(({ kind }) => kind === 'guide')) {
    const [english, korean] = [en, ko].map((all) => all.map(({ depth, html }) => [depth, html.split('<tr>').length]))
    t.deepEqual(korean, english, id)
  }
})

test('HTML in the source stays text, and so do links out of the manual', (t) => {
  const source =
    '# A\n<!-- hidden -->\n\nlog-<time> <code><b [c](../node/main.ts) [d](other:x) http://example.com [e](b.ko.md#f)'
  t.is(
    renderSections('a.md', source, new Set(['b.ko.md']))[0]!.html,
    '<p>log-&lt;time&gt; &lt;code&gt;&lt;b c d http://example.com <a href="/manual/b#f">e</a></p>\n',
  )
})

test('the search finds symptoms, field names, error codes and Korean words', (t) => {
  const search = createSearch(pages, 'ko')
  for (const [query, id] of [
    ['502', 'guides/troubleshooting'],
    ['no-member-available', 'guides/troubleshooting'],
    ['ONECONNECT', 'guides/glossary'],
    ['firewall ports', 'guides/firewall'],
    ['인증서 만료', 'guides/emergency'],
    ['haechi_consensus_snapshot_index', 'reference/metrics'],
    ['routing (?i)', 'listeners/routing'],
  ] as const)
    t.is(search(query)[0]?.page.id, id, query)
  t.regex(search('oneconnect')[0]!.excerpt, /OneConnect/)
  for (const query of [' ', 'tabindex', '[(\\']) t.deepEqual(search(query), [], query)
})

test('Ctrl+K finds an English page by its Korean title', (t) => {
  const entries = titlesOf(pages).map(({ id, title, terms }) => ({ id, label: title[0], terms }))
  t.is(searchPalette(entries, '투명 모드')[0]?.id, 'listeners/transparent')
})
