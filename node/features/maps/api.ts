/** Reads and changes maps. A change is a revision of the document, and needs its revision in If-Match. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { problem } from '../../api/contract/problems.ts'
import { NameParameter } from '../../api/contract/schemas/common.ts'
import { readDocument } from '../../api/core/document.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, invalid, maxDocumentBytes, changeRoutesOf } from '../../api/routes/config/config.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import { compileMap } from '../../traffic/proxy/maps/compile.ts'
import { MapTable } from '../../traffic/proxy/maps/table.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { MapBody, MapEdits, MapLookupQuery, MapLookupView, MapQuery, MapsView, MapView } from './api-schemas.ts'
import { editEntries, searchEntries } from './entries.ts'
import { mapsMessages } from './messages/en.ts'
import type { NamedMap } from './schema.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'

interface Named {
  Params: Static<typeof NameParameter>
}

const summaryOf = ({ entries, ...settings }: NamedMap): MapsView['maps'][number] => ({
  ...settings,
  size: entries.length,
})
const mapOf = ({ context }: RouteOptions, name: string): NamedMap | undefined =>
  context.state().document.maps?.find((map) => map.name === name)
const missing = (reply: FastifyReply, name: string): FastifyReply =>
  problem(reply, 'not-found', apiMessages.noObject({ kind: mapsMessages.kind(), name }))

export function mapRoutes(app: FastifyInstance, options: RouteOptions): void {
  addReads(app, options)
  addChanges(app, options)
}

function addReads(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const config = { access: 'viewer' } as const
  routes.get(
    '/maps',
    { ...config, summary: 'All maps, without their entries', response: { 200: MapsView } },
    (_request, reply) => {
      const { revision, document } = options.context.state()
      return reply.header('etag', `"${revision}"`).send({ revision, maps: (document.maps ?? []).map(summaryOf) })
    },
  )

  routes.get(
    '/maps/:name',
    {
      ...config,
      summary: 'A map, with one page of its entries',
      params: NameParameter,
      querystring: MapQuery,
      response: { 200: MapView },
    },
    async ({ params: { name }, query: { search = '', offset = 0, limit = 100 } }, reply) => {
      const map = mapOf(options, name)
      if (map === undefined) return missing(reply, name)
      const found = await inSlices(searchEntries(map.entries, search))
      return { ...summaryOf(map), found: found.length, entries: found.slice(offset, offset + limit) }
    },
  )

  routes.get(
    '/maps/:name/lookup',
    {
      ...config,
      summary: 'Look up a key in a map',
      description: '`entry` is null if no entry matches; `value` is then the default, or null.',
      params: NameParameter,
      querystring: MapLookupQuery,
      response: { 200: MapLookupView },
    },
    async ({ params: { name }, query: { key } }, reply) => {
      const map = mapOf(options, name)
      if (map === undefined) return missing(reply, name)
      const table = new MapTable(await inSlices(compileMap(map)))
      return { value: table.lookupText(key) ?? null, entry: map.entries[table.indexOf(key)] ?? null }
    },
  )
}

function addChanges(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  const changeRoutes = changeRoutesOf(app, context)
  const route = { params: NameParameter, bodyLimit: maxDocumentBytes }

  /** @param map undefined removes it */
  async function apply(
    request: FastifyRequest<Named>,
    reply: FastifyReply,
    expected: number,
    map?: object,
    document: ConfigurationDocument = context.state().document,
  ): Promise<FastifyReply> {
    const { name } = request.params
    const byName = new Map<string, object | undefined>(document.maps?.map((one) => [one.name, one])).set(name, map)
    const maps = [...byName.values()].filter((one) => one !== undefined)
    const changed = await readDocument(
      { ...document, maps: maps.length === 0 ? undefined : maps },
      context.state().active.next(document),
    )
    if (changed.ok) return applyDocument(request, reply, options, expected, changed.document)
    const { problems } = changed
    if (map !== undefined) return invalid(reply, problems)
    return problem(reply, 'in-use', apiMessages.inUse({ kind: mapsMessages.kind(), name, field: problems[0]!.field }), {
      problems,
    })
  }

  changeRoutes.put(
    '/maps/:name',
    { ...route, summary: 'Add or replace a map', body: MapBody },
    (request, reply, expected) => apply(request, reply, expected, { ...request.params, ...request.body }),
  )

  changeRoutes.patch(
    '/maps/:name',
    { ...route, summary: 'Remove and set entries of a map, all or none', body: MapEdits },
    async (request, reply, expected) => {
      const map = mapOf(options, request.params.name)
      if (map === undefined) return missing(reply, request.params.name)
      const { document } = context.state()
      const out = new ProblemList()
      const entries = await inSlices(editEntries(map, request.body, out))
      return out.problems.length > 0
        ? invalid(reply, out.problems)
        : apply(request, reply, expected, { ...map, entries }, document)
    },
  )

  changeRoutes.delete('/maps/:name', { summary: 'Remove a map', params: NameParameter }, (request, reply, expected) => {
    const { name } = request.params
    return mapOf(options, name) === undefined ? missing(reply, name) : apply(request, reply, expected)
  })
}
