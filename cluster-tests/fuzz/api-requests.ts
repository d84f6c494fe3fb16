/** Generates valid, nearly valid and nonsensical API requests from the OpenAPI document. */
import * as fc from 'fast-check'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { passwords, userNames } from '../../node/api/testing/node.ts'
import { arbitraryDocument } from '../../node/config/fixture/documents.ts'
import type { Contract, Described, Operation } from '../../node/api/testing/contract.ts'

const anyText: fc.Arbitrary<string> = fc.string({ unit: 'binary' })

export interface ApiRequest {
  readonly operation: Operation
  /** The caller's role; `nobody`: no session. */
  readonly as: 'nobody' | 'viewer' | 'operator' | 'administrator'
  /** Path parameters by name. A number is an index into the existing objects. */
  readonly path: Readonly<Record<string, string | number>>
  readonly query: Readonly<Record<string, string>>
  readonly headers: Readonly<Record<string, string>>
  /** `current`: as it was read before. */
  readonly ifMatch: 'current' | 'left out' | string
  readonly contentType: string
  /** Undefined: none. */
  readonly body: string | undefined
}

/** These routes hash passwords or start threads, so they are much slower. */
const slow = /\/(session|session\/password|users\/\{name\}|config\/import)$/

export function arbitraryRequest(contract: Contract): fc.Arbitrary<ApiRequest> {
  return fc.oneof(
    ...contract.operations.map((operation) => ({
      weight:
        operation.method !== 'GET' && slow.test(operation.path)
          ? 5
          : /\/config$|\{name\}$/.test(operation.path)
            ? 24
            : 12,
      arbitrary: requestOf(operation, contract),
    })),
  )
}

function requestOf(operation: Operation, contract: Contract): fc.Arbitrary<ApiRequest> {
  const of = (place: string): Record<string, fc.Arbitrary<string>> =>
    Object.fromEntries(
      operation.parameters
        .filter((parameter) => parameter.in === place && parameter.name !== 'if-match')
        .map(({ name, schema }) => [
          name,
          often(
            valueOf(schema, contract).map(asText),
            fc.oneof(
              anyText.map(wellFormed),
              fc.constantFrom('', '0', '-1', '1e99', 'null', '../..', '%00', 'a'.repeat(300)),
            ),
          ),
        ]),
    )
  const headers = Object.fromEntries(
    Object.entries(of('header')).map(([name, value]) => [name, value.map((text) => text.replaceAll(/[^ -~]/g, '?'))]),
  )
  const path = Object.fromEntries(
    Object.entries(of('path')).map(([name, value]) => [
      name,
      fc.oneof(
        { weight: 4, arbitrary: fc.nat(5) },
        { weight: 1, arbitrary: value.filter((text) => text !== '' && text !== '.' && text !== '..') },
      ),
    ]),
  )
  return fc.record({
    operation: fc.constant(operation),
    as: fc.constantFrom('nobody', 'viewer', 'operator', 'operator', 'administrator', 'administrator', 'administrator'),
    path: fc.record(path),
    query: fc.record(of('query'), { requiredKeys: [] }),
    headers: fc.record(headers, { requiredKeys: [] }),
    ifMatch: fc.oneof(
      { weight: 8, arbitrary: fc.constant('current') },
      {
        weight: 1,
        arbitrary: fc.constantFrom('left out', '"0"', '"1"', '*', 'W/"1"', '"1", "2"', '"99999999"', '""', '1'),
      },
    ),
    ...bodyOf(operation, contract),
  }) as fc.Arbitrary<ApiRequest>
}

/** Valid sample bodies for routes where random generation rarely finds one. */
async function samplesOf(): Promise<Readonly<Record<string, readonly unknown[]>>> {
  const { pem, keyPem } = await makeCertificate('fuzz', { names: ['www.example.org'] })
  const listener = { address: '127.0.0.1', port: 8080, routes: [{ name: 'all', respond: { status: 204 } }] }
  const credentials = Object.values(userNames).map((name, index) => ({
    name,
    password: Object.values(passwords)[index],
  }))
  return {
    'POST /api/v1/session': credentials,
    'POST /api/v1/session/password': Object.values(passwords).map((current) => ({
      current,
      next: 'another password 4',
    })),
    'PUT /api/v1/users/{name}': [
      { role: 'viewer', password: 'another password 4' },
      { role: 'administrator', password: 'another password 5', mustChangePassword: false },
      { role: 'operator' },
    ],
    'PUT /api/v1/certificates/{name}': [
      { certificate: pem, key: keyPem },
      { kind: 'authority', certificates: pem },
      { ocspFetch: false },
    ],
    'POST /api/v1/config/rollback': [{ toRevision: 1 }, { toRevision: 2, comment: 'back' }],
    'PUT /api/v1/listeners/{name}': [listener, { ...listener, port: 8081 }],
    'PUT /api/v1/site-policies/{name}': [{ hosts: ['policy.example.com'], paths: [{ path: '/.git', deny: true }] }],
    'PUT /api/v1/access-lists/{name}': [{ prefixes: ['192.0.2.0/24', '::1'] }],
    'POST /api/v1/member-setup': [{ listener: 'x', document: { listeners: [{ name: 'x', ...listener }] } }],
    'POST /api/v1/route-test': [
      { listener: 'x', host: 'www.example.org', document: { listeners: [{ name: 'x', ...listener }] } },
    ],
    'POST /api/v1/config/import': [
      { text: 'listen web\n  bind :80\n  server a 192.0.2.1:80\n' },
      { text: 'http { server { listen 80; return 204; } }' },
    ],
  }
}
const samples = await samplesOf()

function bodyOf(
  { body, method, path }: Operation,
  contract: Contract,
): { readonly contentType: fc.Arbitrary<string>; readonly body: fc.Arbitrary<string | undefined> } {
  const json = fc.constant('application/json')
  if (body === undefined)
    return { contentType: json, body: fc.constantFrom(undefined, undefined, undefined, '{}', '{', 'x') }
  const known = samples[`${method} ${path}`]
  const fitting = fc.oneof(
    ...[known === undefined ? undefined : fc.constantFrom(...known), partOf(body), valueOf(body, contract)].filter(
      (one) => one !== undefined,
    ),
  )
  const value = fc.oneof(
    { weight: 5, arbitrary: fitting },
    { weight: 3, arbitrary: fitting.chain(spoiled) },
    { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 3 }) },
  )
  const texts = value.map((one) => JSON.stringify(one))
  return {
    contentType: often(
      json,
      fc.constantFrom('application/yaml', 'text/plain', 'application/json; charset=utf-16', 'multipart/form-data', 'x'),
    ),
    body: often(
      texts,
      fc.oneof(
        texts.map((text) => text.slice(0, text.length / 2)),
        anyText,
        fc.constantFrom(
          undefined,
          '',
          'null',
          '[]',
          '{"__proto__":{"a":1}}',
          '{"constructor":{"prototype":{}}}',
          '['.repeat(5000),
          '1e999',
          'a: &a [*a]',
        ),
      ),
    ),
  }
}

/** Bodies that are the configuration document or a part of it. The schema alone rarely yields a valid one. */
function partOf(body: Described): fc.Arbitrary<unknown> | undefined {
  const name = String(body['$ref']).split('/').at(-1)
  const list = { VipInput: 'vips', PoolInput: 'pools', ListenerInput: 'listeners' }[name ?? '']
  if (name === 'ConfigurationInput') return arbitraryDocument
  if (list === undefined) return undefined
  return arbitraryDocument.map((document) => {
    const { name: _, ...object } = (document[list as 'pools'][0] ?? { name: '' }) as { readonly name: string }
    return object
  })
}

/** A valid value of a schema, as far as the schema can say it. */
function valueOf(given: Described, contract: Contract, depth = 0): fc.Arbitrary<unknown> {
  const schema = contract.resolve(given) as {
    readonly type?: string
    readonly const?: unknown
    readonly enum?: readonly unknown[]
    readonly anyOf?: readonly Described[]
    readonly properties?: Readonly<Record<string, Described>>
    readonly required?: readonly string[]
    readonly items?: Described
    readonly pattern?: string
    readonly format?: string
    readonly minLength?: number
    readonly maxLength?: number
    readonly minimum?: number
    readonly maximum?: number
  }
  if (schema.const !== undefined) return fc.constant(schema.const)
  if (schema.enum !== undefined) return fc.constantFrom(...schema.enum)
  if (schema.anyOf !== undefined) return fc.oneof(...schema.anyOf.map((choice) => valueOf(choice, contract, depth)))
  switch (schema.type) {
    case 'string':
      return textOf(schema)
    case 'integer':
    case 'number':
      return fc.oneof(
        fc.integer({ min: schema.minimum ?? 0, max: Math.min(schema.maximum ?? 1000, (schema.minimum ?? 0) + 1000) }),
        fc.constant(schema.maximum ?? 2 ** 31),
      )
    case 'boolean':
      return fc.boolean()
    case 'null':
      return fc.constant(null)
    case 'array':
      return depth > 5 ? fc.constant([]) : fc.array(valueOf(schema.items ?? {}, contract, depth + 1), { maxLength: 3 })
    case 'object': {
      const fields = Object.entries(schema.properties ?? {}).map(
        ([key, field]) => [key, valueOf(field, contract, depth + 1)] as const,
      )
      return fc.record(Object.fromEntries(fields), { requiredKeys: [...(schema.required ?? [])] })
    }
    default:
      return fc.jsonValue({ maxDepth: 2 })
  }
}

function textOf({
  pattern,
  format,
  minLength = 0,
  maxLength = 40,
}: {
  readonly pattern?: string
  readonly format?: string
  readonly minLength?: number
  readonly maxLength?: number
}): fc.Arbitrary<string> {
  if (format === 'ip-address' || format === 'ip-address-or-name')
    return fc.constantFrom('192.0.2.7', '10.1.2.3', '::1', '2001:db8::7')
  const any = fc.string({ minLength, maxLength: Math.max(minLength, Math.min(maxLength, 40)) })
  const names = ['web', 'n2', 'cluster', 'default'].filter(
    (text) => text.length >= minLength && text.length <= maxLength,
  )
  if (pattern === undefined) return names.length === 0 ? any : fc.oneof(any, fc.constantFrom(...names))
  try {
    // Adjust the length instead of redrawing, which could take forever. The API refuses a value that no longer matches.
    return matching(pattern).map((text) =>
      (text.length < minLength ? text.repeat(Math.ceil(minLength / Math.max(1, text.length))) : text).slice(
        0,
        maxLength,
      ),
    )
  } catch {
    // fast-check cannot generate strings for this pattern.
    return any
  }
}

const arbitraryOfPattern = new Map<string, fc.Arbitrary<string>>()

/** Building an arbitrary of strings costs far more than drawing from it. */
function matching(pattern: string): fc.Arbitrary<string> {
  if (!arbitraryOfPattern.has(pattern))
    arbitraryOfPattern.set(pattern, fc.stringMatching(new RegExp(pattern), { size: 'small' }))
  return arbitraryOfPattern.get(pattern)!
}

/** The value with one thing wrong somewhere in it. */
function spoiled(value: unknown): fc.Arbitrary<unknown> {
  const odd = fc.constantFrom<unknown>(
    null,
    '',
    'x'.repeat(500),
    -1,
    0.5,
    1e308,
    true,
    [],
    {},
    [[]],
    { a: {} },
    '\u0000',
    '\ud800',
  )
  return fc.tuple(fc.nat(200), fc.constantFrom('replace', 'remove', 'add', 'repeat'), odd).map(([at, how, instead]) => {
    const copy = structuredClone(value)
    const places: { readonly holder: Record<string, unknown>; readonly key: string }[] = []
    const visit = (holder: unknown): void => {
      if (typeof holder !== 'object' || holder === null) return
      for (const key of Object.keys(holder)) {
        places.push({ holder: holder as Record<string, unknown>, key })
        visit((holder as Record<string, unknown>)[key])
      }
    }
    visit(copy)
    const place = places[at % Math.max(1, places.length)]
    if (place === undefined) return instead
    const { holder, key } = place
    if (how === 'remove') delete holder[key]
    else if (how === 'add') holder['surplus'] = instead
    else if (how === 'repeat' && Array.isArray(holder)) holder.push(holder[Number(key)])
    else holder[key] = instead
    return copy
  })
}

/** Draws from `usual` most of the time. */
function often<T>(usual: fc.Arbitrary<T>, seldom: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ weight: 9, arbitrary: usual }, { weight: 1, arbitrary: seldom })
}

function asText(value: unknown): string {
  return typeof value === 'string' ? wellFormed(value) : JSON.stringify(value)
}

function wellFormed(text: string): string {
  return text.toWellFormed()
}
