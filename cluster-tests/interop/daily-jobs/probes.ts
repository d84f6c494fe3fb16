/** Harmless SQL injection, script and traversal probes, for the test's own sites. */
import type { WafExclusion } from '../../../node/features/waf/schema.ts'
import type { Field } from './application.ts'
import type { Front, PlainRequest } from './front.ts'

const probeTexts: readonly string[] = ["1' OR '1'='1' -- ", '<script>probe()</script>', '../../../probe.txt']

function requestOf([place, path, name]: Field, text: string): PlainRequest {
  const pair = new URLSearchParams({ [name]: text }).toString()
  if (place === 'query') return { path: `${path}?${pair}` }
  const [type, body] = place === 'form' ? ['x-www-form-urlencoded', pair] : ['json', JSON.stringify({ [name]: text })]
  return { method: 'POST', path, headers: { 'content-type': `application/${type}` }, body }
}

function probesIn(fields: readonly Field[]): PlainRequest[] {
  return fields.flatMap((field) => probeTexts.map((text) => requestOf(field, text)))
}

/** A field that an exclusion may open. */
export function fieldOf({ pathPattern, path = '/', freeText = '' }: WafExclusion): Field {
  const name = freeText.startsWith('arg:') ? freeText.slice('arg:'.length) : 'text'
  return ['form', (pathPattern ?? path).replaceAll('*', '7'), name.replaceAll('*', '7')]
}

/** Returns each exclusion's field at another path, if there is one, and other fields at its path. */
export function fieldsBeside(exclusions: readonly WafExclusion[]): Field[] {
  return exclusions.map(fieldOf).flatMap(([, path, name]): Field[] => {
    const elsewhere: Field[] = path === '/' ? [] : [['form', '/other', name]]
    return [...elsewhere, ['query', path, 'other'], ['form', path, 'other']]
  })
}

/** Sends each probe from a new address, so that no ban hides a result. Returns those that the WAF did not block. */
export async function unblockedProbes(front: Front, host: string, fields: readonly Field[]): Promise<string[]> {
  const unblocked: string[] = []
  for (const probe of probesIn(fields)) {
    const { status, error } = await front.send(host, probe)
    if (error !== 'waf-blocked') unblocked.push(`${host}${probe.path} ${probe.body ?? ''}: ${status}`)
  }
  return unblocked
}

/** Three scanners: a plain one, one that looks like a signed-in browser, and one that changes its address. */
export function scannersOf(front: Front, host: string, fields: readonly Field[]): (() => Promise<void>)[] {
  const browser = { cookie: 'session=1', origin: `https://${host}`, 'sec-fetch-site': 'same-origin' }
  const scan = async (headers: object, client?: string): Promise<void> => {
    if (client !== undefined) await front.send(host, { path: '/' }, client)
    for (const probe of probesIn(fields))
      await front.send(host, { ...probe, headers: { ...probe.headers, ...headers } }, client)
  }
  return [() => scan({}, front.newClient()), () => scan(browser, front.newClient()), () => scan({})]
}
