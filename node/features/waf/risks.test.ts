import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { riskyFilters } from '../../changes/effects/risky-filters.ts'
import { validateInput } from '../../config/typed.ts'
import { effectiveOf } from '../../config/testing/revisions.ts'

const upload = { path: '/upload', maxRequestBodyBytes: 50 * 2 ** 20 }
const blocking = { waf: { mode: 'block' } }

function documentOf(site: object, listener: object = {}) {
  const read = validateInput({
    listeners: [{ name: 'web', address: '0.0.0.0', port: 80, ...listener }],
    sites: [{ name: 'shop', hosts: ['shop.test'], servers: ['192.0.2.1:80'], ...site }],
  })
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  return effectiveOf(read.document)
}

const risksOf = (next: ReturnType<typeof documentOf>, before = documentOf({})) => atOnce(riskyFilters(before, next))

test('bug: a body limit above that of a blocking WAF is reported, whichever of them is set last', (t) => {
  const both = documentOf({ ...blocking, paths: [upload] })
  for (const before of [documentOf(blocking), documentOf({ paths: [upload] })])
    t.like(risksOf(both, before), [{ field: '/sites/0/paths/0/maxRequestBodyBytes', isHard: false }])
  t.regex(risksOf(documentOf({ paths: [upload] }, blocking))[0]!.message.text, /shop\.test\/upload.* 128 KiB/)
  t.deepEqual(risksOf(both, both), [])
})

test('a body limit that requests can reach is not reported', (t) => {
  for (const site of [
    { waf: { mode: 'detect' }, paths: [upload] },
    { waf: { oversizedBody: 'partial' }, paths: [upload] },
    { waf: { exclusions: [{ files: true, path: '/upload' }] }, paths: [upload] },
    { ...blocking, paths: [{ ...upload, except: ['waf'] }] },
    { ...blocking, paths: [{ ...upload, maxRequestBodyBytes: 4096 }] },
    { ...blocking, maxRequestBodyBytes: 2 ** 20, wafExclusions: [{ maxInspectedBytes: 2 ** 20 }] },
  ])
    t.deepEqual(risksOf(documentOf(site)), [], JSON.stringify(site))
})
