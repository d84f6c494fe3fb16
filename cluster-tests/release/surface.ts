/** Collects the public surface of this source tree from the code that implements it. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Argument, Command, Option } from 'commander'
import { SettingsSchema } from '../../appliance-image/settings/schema.ts'
import { problemCodes } from '../../node/api/contract/problems.ts'
import { EventData, LiveMessage, LiveNotice, LogBatch } from '../../node/api/contract/schemas/streams.ts'
import { listRoutes, openApiDocument, TestNode } from '../../node/api/testing/node.ts'
import { processTerminal } from '../../node/cli/core/process-terminal.ts'
import { makeProgram } from '../../node/cli/program.ts'
import { exit } from '../../node/cli/core/terminal.ts'
import { schemaFields } from '../../node/config/schema/fields.ts'
import { annotationsOf } from '../../node/config/schema/base/parts.ts'
import { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { scriptDeclarations } from '../../node/features/scripts/declarations.ts'
import { mibText } from '../../node/features/snmp/mib/text.ts'
import { metricsText } from '../../node/observe/metrics/metrics.ts'
import { LiveRequestBatch } from '../../node/observe/requests/schemas.ts'
import { ClusterOverview } from '../../node/observe/schemas.ts'
import { errorCodes } from '../../node/traffic/proxy/shared/error-codes.ts'
import { buildClient } from '../../testing/client-types.ts'
import { defaultFacts } from './defaults.ts'
import { defaultFact, limitFact, schemaFacts, type Entry, type Schema, type Surface } from './facts.ts'
import { limitFacts } from './limits.ts'
import { metricsInput, placeholder } from './metrics-input.ts'
import { mibEntries } from './mib.ts'
import { scriptApiEntries } from './script-api.ts'
import { terraformEntries } from './terraform.ts'

type Content = Readonly<Record<string, { readonly schema?: Schema }>>

interface Operation {
  readonly parameters?: readonly { in: string; name: string; required?: boolean; schema?: Schema }[]
  readonly requestBody?: { readonly required?: boolean; readonly content: Content }
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> }
}

/** Everything that programs written against this source tree may rely on. */
export async function collectSurface(): Promise<Surface> {
  buildClient()
  const manifest = JSON.parse(readSource('package.json')) as { scripts: object; bin: object }
  return Object.fromEntries([
    ...(await readApi()),
    ...streamEntries(),
    ...commandEntries(await makeProgram(processTerminal()), 'command haechi'),
    ...metricEntries(metricsText(metricsInput)),
    ...terraformEntries(),
    ...mibEntries(mibText()),
    ...scriptApiEntries(scriptDeclarations),
    ['names', nameFacts()],
    ['configuration', [...schemaFacts(ConfigurationDocument as unknown as Schema, 'input'), ...impliedFacts()]],
    ['appliance settings', applianceFacts()],
    ['defaults', defaultFacts()],
    ['limits', limitFacts()],
    ['client exports', ['client.ts', 'schema.ts'].flatMap((file) => exportFacts(`node/api/client/${file}`))],
    ['exit codes', Object.entries(exit).map(([meaning, code]) => `${meaning}=${code}`)],
    ['API error codes', Object.entries(problemCodes).map(([code, [status]]) => `${code}=${status}`)],
    ['data plane error codes', errorCodes.map((code) => `${code}:code`)],
    ['npm scripts', Object.keys(manifest.scripts).map((name) => `${name.replaceAll(':', '/')}:script`)],
    ['npm executables', Object.keys(manifest.bin).map((name) => `${name}:executable`)],
  ])
}

function readSource(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
}

async function readApi(): Promise<Entry[]> {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-surface-'))
  try {
    const node = new TestNode(directory)
    const bodyLimits = (await listRoutes(node)).map(({ method, url, bodyLimit }): Entry => [
      `body of ${method} ${url.replaceAll(/:(\w+)/g, '{$1}')}`,
      [limitFact('', 'maximum', bodyLimit)],
    ])
    return [
      ...apiEntries((await openApiDocument(node)) as unknown as OpenApi),
      ...bodyLimits.filter(([subject]) => !/ (GET|DELETE) /.test(subject)),
    ]
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** The value that an omitted field has without being stored counts as its default. */
function impliedFacts(): string[] {
  return schemaFields().flatMap(({ path, schema }) => {
    const { implied } = annotationsOf(schema)
    return implied === undefined
      ? []
      : [defaultFact(path.slice(1).replaceAll('/[]', '[]').replaceAll('/', '.'), implied)]
  })
}

/** The settings of a seed and of `settings.json`. The fields of a seed's document are in the subject `configuration`. */
function applianceFacts(): string[] {
  return schemaFacts(SettingsSchema as unknown as Schema, 'input').filter(
    (fact) => !fact.startsWith('cluster.create.configuration.'),
  )
}

/** The messages of the event streams and of the WebSocket. */
function* streamEntries(): Generator<Entry> {
  const factsOf = (schema: object, direction: 'input' | 'output' = 'output'): string[] => {
    const text = JSON.stringify(schema, (_key, value: unknown) =>
      value === ClusterOverview ? { $ref: 'ClusterOverview' } : value,
    )
    return schemaFacts(JSON.parse(text) as Schema, direction)
  }
  for (const [type, data] of Object.entries(EventData.properties)) yield [`stream /events sends ${type}`, factsOf(data)]
  for (const message of LiveMessage.anyOf)
    yield [`stream /live sends ${message.properties.type.const}`, factsOf(message)]
  yield ['stream /live receives present', factsOf(LiveNotice, 'input')]
  yield ['stream /logs/live sends message', factsOf(LogBatch)]
  yield ['stream /requests/live sends message', factsOf(LiveRequestBatch)]
}

function* apiEntries({ paths, components }: OpenApi): Generator<Entry> {
  for (const [name, schema] of Object.entries(components.schemas)) {
    yield [`schema ${name}`, schemaFacts(schema, 'output')]
  }
  for (const [path, operations] of Object.entries(paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      yield* routeEntries(`route ${method.toUpperCase()} ${path}`, operation)
    }
  }
}

function* routeEntries(route: string, { parameters = [], requestBody, responses }: Operation): Generator<Entry> {
  const facts = parameters.flatMap(({ in: location, name, required, schema = {} }) => [
    ...schemaFacts(schema, 'input', `${location}(${name})`),
    ...(required === true ? [`${location}(${name})!`] : []),
  ])
  if (requestBody !== undefined) facts.push('body:any')
  if (requestBody?.required === true) facts.push('body!')
  yield [route, facts]
  for (const [type, { schema = {} }] of Object.entries(requestBody?.content ?? {})) {
    yield [`${route} request ${type}`, schemaFacts(schema, 'input')]
  }
  for (const [status, { content }] of Object.entries(responses)) {
    // Every route has the same 4XX and 5XX response, which the subject `schema ApiProblem` covers.
    if (status.endsWith('XX')) continue
    if (content === undefined) yield [`${route} response ${status}`, []]
    for (const [type, { schema = {} }] of Object.entries(content ?? {})) {
      yield [`${route} response ${status} ${type}`, schemaFacts(schema, 'output')]
    }
  }
}

/** Each alias is listed as a command of its own, so a command may be renamed if its old name becomes an alias. */
function* commandEntries(command: Command, subject: string): Generator<Entry> {
  yield [subject, [...command.options.flatMap(optionFacts), ...command.registeredArguments.flatMap(argumentFacts)]]
  for (const child of command.commands) {
    for (const name of [child.name(), ...child.aliases()]) yield* commandEntries(child, `${subject} ${name}`)
  }
}

function optionFacts(option: Option): string[] {
  return [option.long, option.short].flatMap((flag) => {
    if (flag === undefined) return []
    return [
      ...(option.required ? [] : [`${flag}:switch`]),
      ...(option.required || option.optional ? valueFacts(flag, option) : []),
      ...(option.mandatory && option.defaultValue === undefined && flag === option.long ? [`${flag}!`] : []),
    ]
  })
}

/** Arguments are identified by position: their names appear only in the help text. */
function argumentFacts(argument: Argument, index: number): string[] {
  const path = `argument(${index + 1})`
  return [...valueFacts(path, argument), ...(argument.required ? [`${path}!`] : [])]
}

function valueFacts(path: string, { argChoices, variadic, defaultValue }: Argument | Option): string[] {
  const facts = argChoices?.map((choice) => `${path}=${JSON.stringify(choice)}`) ?? [`${path}:string`]
  if (defaultValue !== undefined) facts.push(defaultFact(path, defaultValue))
  return variadic ? [...facts, `${path}:list`] : facts
}

/** The type of each metric, its labels, and the label values that the product defines. */
function metricEntries(page: string): Entry[] {
  const entries: Entry[] = []
  let facts: string[] = []
  for (const line of page.split('\n')) {
    const head = /^# TYPE (\S+) (\S+)$/.exec(line)
    if (head !== null) {
      facts = [`:${head[2]}`]
      entries.push([`metric ${head[1]}`, facts])
    } else if (!line.startsWith('#')) {
      for (const [, label, value] of line.matchAll(/(\w+)="([^"]*)"/g)) {
        facts.push(value === placeholder || label === 'le' ? `${label}:label` : `${label}="${value}"`)
      }
    }
  }
  return entries
}

/** Every `haechi_…` literal in the source: above all the metrics of services, which have samples only while they run. */
function nameFacts(): string[] {
  return readdirSync(new URL('../../node', import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/\.test\.ts$|\b(testing|console|client)\//.test(path))
    .flatMap((path) => [...readSource(`node/${path}`).matchAll(/'(haechi_\w+)'/g)].map(([, name]) => `${name}:name`))
}

/** Reads the source text, because exported types do not exist at run time. */
function exportFacts(path: string): string[] {
  const source = readSource(path)
  const declared = source.matchAll(/^export (?:async )?(?:function|const|class|interface|type) ([\w$]+)/gm)
  const listed = [...source.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, list = '']) => [
    ...list.matchAll(/([\w$]+)\s*(?:,|$)/g),
  ])
  return [...declared, ...listed].map(([, name]) => `${name}:export`)
}
