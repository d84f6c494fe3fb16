/** Moves guards from routes into `sites`, for one site or for all. Each adoption is one change of the document. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { codedList } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, changeRoutesOf } from '../../api/routes/config/config.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { listenersOf, siteNames } from '../../config/sites/reach.ts'
import { adopt } from './adopt/adopt.ts'
import { AdoptionPreview, HostParameter as params } from './api-schemas.ts'
import { siteMessages } from './messages/en.ts'
import { Findings } from './publish/findings.ts'

export function siteAdoptionRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  /** Undefined: the error response has been sent. */
  const prepare = async (reply: FastifyReply, name?: string) => {
    const { document, revision } = options.context.state()
    const host = name?.toLowerCase()
    if (host !== undefined && listenersOf(document, host).length === 0)
      return void problem(reply, 'not-found', siteMessages.noSite({ host }))
    const out = new Findings()
    const next = await inSlices(adopt(document, host === undefined ? siteNames(document) : [host], out))
    const texts = { ...codedList('steps', out.steps), ...codedList('warnings', out.warnings) }
    return { ...next, preview: { revision, ...(host && { host }), adoptable: next.adoptable, ...texts } }
  }
  const apply = async (reply: FastifyReply, expected: number, host?: string) => {
    const next = await prepare(reply, host)
    return next === undefined ? reply : applyDocument(reply.request, reply, options, expected, next.document)
  }
  const response = { 200: AdoptionPreview }
  const description = 'It opens nothing, and closes only ways around these guards. Other guards stay on their routes.'

  routes.get(
    '/sites/:host/adoption',
    { access: 'operator', summary: 'Describe which guards of a site can move into `sites`', params, response },
    async ({ params: { host } }, reply) => (await prepare(reply, host))?.preview ?? reply,
  )
  changeRoutes.post(
    '/sites/:host/adopt',
    { summary: 'Move the guards of a site from its routes into `sites`', description, params },
    ({ params: { host } }, reply, expected) => apply(reply, expected, host),
  )
  routes.get(
    '/site-adoption',
    { access: 'operator', summary: 'Describe which guards of all sites can move into `sites`', response },
    async (_request, reply) => (await prepare(reply))?.preview ?? reply,
  )
  changeRoutes.post(
    '/site-adoption',
    { summary: 'Move the guards of all sites from their routes into `sites`', description },
    (_request, reply, expected) => apply(reply, expected),
  )
}
