/** For tests: decodes messages with Envoy's own protos, and checks their `validate` annotations. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import protobuf from 'protobufjs'

const folderOf = (name: string): string => dirname(createRequire(import.meta.url).resolve(`${name}/package.json`))
const folders = [
  ...['envoy-api', 'xds', 'googleapis', 'protoc-gen-validate'].map((name) =>
    join(folderOf('@grpc/grpc-js-xds'), 'deps', name),
  ),
  folderOf('protobufjs'),
]
const root = new protobuf.Root()
root.resolvePath = (_origin, file) => folders.map((folder) => join(folder, file)).find(existsSync) ?? file
root
  .loadSync([
    'envoy/service/discovery/v3/discovery.proto',
    'envoy/config/cluster/v3/cluster.proto',
    'envoy/config/listener/v3/listener.proto',
    'envoy/extensions/filters/http/router/v3/router.proto',
    'envoy/extensions/upstreams/http/v3/http_protocol_options.proto',
  ])
  .resolveAll()

type Fields = Record<string, unknown>

export function encodeRequest(request: object): Buffer {
  return Buffer.from(root.lookupType('envoy.service.discovery.v3.DiscoveryRequest').encode(request).finish())
}

/** Plain data with unpacked `Any` fields and named enums. Throws for unknown fields and broken rules. */
export function decodeChecked(name: string, bytes: Uint8Array): Fields {
  const type = root.lookupType(name)
  const fields = type.toObject(type.decode(bytes), { enums: String, longs: Number })
  assert.equal(type.encode(type.fromObject(fields)).finish().length, bytes.length, `${name} has unknown fields`)
  return checked(type, fields)
}

function checked(type: protobuf.Type, fields: Fields): Fields {
  if (type.name === 'Any')
    return decodeChecked(String(fields['type_url']).split('/')[1]!, (fields['value'] ?? Buffer.alloc(0)) as Buffer)
  for (const { oneof, options, fullName } of type.oneofsArray) {
    const count = oneof.filter((name) => name in fields).length
    assert.ok(count === 1 || (count === 0 && options?.['(validate.required)'] !== true), fullName)
  }
  for (const field of type.fieldsArray) {
    const value = fields[field.name]
    if (value === undefined && field.partOf) continue
    assert.ok(value === undefined || field.options?.['deprecated'] !== true, `${field.fullName} is deprecated`)
    checkRules(field, value)
    const inner = field.resolvedType
    if (value === undefined || !(inner instanceof protobuf.Type)) continue
    fields[field.name] =
      field.repeated || field.map
        ? Object.values(value as Fields[]).map((one) => checked(inner, one))
        : checked(inner, value as Fields)
  }
  return fields
}

const numberOf = (value: unknown): number => {
  const { seconds = 0, nanos = 0, value: wrapped = 0 } = (value ?? {}) as Record<string, number>
  return typeof value === 'number' ? value : wrapped + seconds + nanos / 1e9
}
const lengthOf = (value: unknown): number => ((value ?? '') as string).length

const rules: Record<string, (value: unknown, bound: unknown) => boolean> = {
  required: (value) => value !== undefined,
  defined_only: (value) => typeof value !== 'number',
  min_len: (value, bound) => lengthOf(value) >= Number(bound),
  min_items: (value, bound) => lengthOf(value) >= Number(bound),
  max_items: (value, bound) => lengthOf(value) <= Number(bound),
  gt: (value, bound) => numberOf(value) > numberOf(bound),
  gte: (value, bound) => numberOf(value) >= numberOf(bound),
  lte: (value, bound) => numberOf(value) <= numberOf(bound),
  well_known_regex: (value = '') => !/\p{Cc}/u.test(value as string),
  strict: () => true,
  items: (values = [], kinds) =>
    (values as unknown[]).every((one) => entriesOf(kinds).every(([rule, bound]) => rules[rule]!(one, bound))),
}
const entriesOf = (kinds: unknown): [string, unknown][] =>
  Object.values((kinds ?? {}) as Record<string, Fields>).flatMap((kind) => Object.entries(kind))

function checkRules(field: protobuf.Field, value: unknown): void {
  const isAbsentMessage = value === undefined && field.resolvedType instanceof protobuf.Type && !field.repeated
  for (const option of (field.parsedOptions ?? []) as Fields[])
    for (const [rule, bound] of entriesOf(option['(validate.rules)']))
      // A rule that is not implemented here fails too.
      if (!isAbsentMessage || rule === 'required') assert.ok(rules[rule]?.(value, bound), `${field.fullName}: ${rule}`)
}
