/** Makes an entry of one site that lives in routes, or of all. Each adoption is one change of the document. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { codedList } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, changeRoutesOf, invalid } from '../../api/routes/config/config.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { listenersOf, siteNames } from '../../config/sites/reach.ts'
import { adopt } from './adopt/adopt.ts'
import { AdoptionPreview, HostParameter as params } from './api-schemas.ts'
import { siteMessages } from './messages/en.ts'
import { Findings } from './edit/findings.ts'
import { storeOf } from '../../traffic/certificates/selection.ts'
import { readDocument } from '../../api/core/document.ts'

export function siteAdoptionRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  /** Undefined: the error response has been sent. */
  const prepare = async (reply: FastifyReply, name?: string) => {
    const { active, revision, certificates } = options.context.state()
    const document = active.expanded
    const host = name?.toLowerCase()
    if (host !== undefined && listenersOf(document, host).length === 0)
      return void problem(reply, 'not-found', siteMessages.noSite({ host }))
    const out = new Findings()
    const next = await inSlices(
      adopt(active, host === undefined ? siteNames(document) : [host], storeOf(certificates), out),
    )
    const texts = { ...codedList('steps', out.steps), ...codedList('warnings', out.warnings) }
    const read = await readDocument(next.document, active)
    if (!read.ok) return void invalid(reply, read.problems)
    return {
      document: read.document,
      preview: { revision, ...(host && { host }), adoptable: next.adoptable, ...texts },
    }
  }
  const apply = async (reply: FastifyReply, expected: number, host?: string) => {
    const next = await prepare(reply, host)
    return next === undefined ? reply : applyDocument(reply.request, reply, options, expected, next.document)
  }
  const response = { 200: AdoptionPreview }
  const description =
    'Every request keeps its result, except for those that get around a guard which moves into the site’s policy.'

  routes.get(
    '/sites/:host/adoption',
    { access: 'operator', summary: 'Describe how the routes of a site can become its entry', params, response },
    async ({ params: { host } }, reply) => (await prepare(reply, host))?.preview ?? reply,
  )
  changeRoutes.post(
    '/sites/:host/adopt',
    { summary: 'Turn the routes of a site into its entry', description, params },
    ({ params: { host } }, reply, expected) => apply(reply, expected, host),
  )
  routes.get(
    '/site-adoption',
    { access: 'operator', summary: 'Describe how the routes of all sites can become entries', response },
    async (_request, reply) => (await prepare(reply))?.preview ?? reply,
  )
  changeRoutes.post(
    '/site-adoption',
    { summary: 'Turn the routes of all sites into entries', description },
    (_request, reply, expected) => apply(reply, expected),
  )
}
