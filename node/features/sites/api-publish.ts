/** Previews and publishes a site. Publishing is one change of the document, with the checks of every other change. */
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import type { Message } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { Pace } from '../../api/auth/rate-limit.ts'
import { codedList } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { readDocument } from '../../api/core/document.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { describe } from '../../traffic/certificates/describe.ts'
import { hostsOf } from '../../traffic/certificates/selection.ts'
import { applyDocument, invalid, changeRoutesOf } from '../../api/routes/config/config.ts'
import { submissionProblems } from '../../changes/validation.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { inSlices, inTurn } from '../../base/slices/slices.ts'
import { PreviewBody, PublishBody, SitePreview } from './api-schemas.ts'
import type { CertificateStore } from './edit/certificate-choice.ts'
import { publish } from './publish/publish.ts'
import { certificateFaults } from './api-server-certificates.ts'
import { authorize } from '../../changes/authorization/authorize.ts'

/** Previews that connect to servers: this many at once for a user, and then one in each interval. */
const burst = 30
const everyMs = 500

export function sitePublishRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  const { context, now } = options
  const pace = new Pace(burst, everyMs)

  changeRoutes.post(
    '/sites',
    {
      summary: 'Publish a site',
      description: 'Adds its entry to `sites`, with its hosts, certificate and servers.',
      body: PublishBody,
    },
    async (request, reply, expected) => {
      const next = await prepare(request.body, context)
      if ('problems' in next) return invalid(reply, next.problems)
      return applyDocument(request, reply, options, expected, next.document, false, { bypass: request.body.bypass })
    },
  )

  routes.post(
    '/sites/preview',
    {
      access: 'operator',
      changes: false,
      summary: 'Check a site, and describe what publishing it would do',
      description: 'The node also tries the certificates of HTTPS servers.',
      body: PreviewBody,
      response: { 200: SitePreview },
    },
    async (request, reply) => {
      const { active } = context.state()
      const next = await prepare(request.body, context)
      if ('problems' in next) return invalid(reply, next.problems)
      const denial = await inTurn(() => authorize(identityOfRequest(request), active, active.next(next.document)))
      if (denial !== undefined) return problem(reply, 'forbidden', denial.forbidden)
      const names = new Set(active.expanded.pools.map(({ name }) => name))
      const added = active.next(next.document).expanded.pools.find(({ name }) => !names.has(name))
      if (added?.tls?.verify !== true || context.state().isPassive) return next.preview
      if (pace.take(identityOfRequest(request).name, now()) > 0) return next.preview
      const { warnings, rejectsServers } = await certificateFaults(added, context)
      return { ...next.preview, ...codedList('warnings', [...warnings, ...next.warnings]), rejectsServers }
    },
  )
}

type Prepared =
  | { readonly document: ConfigurationDocument; readonly preview: SitePreview; readonly warnings: readonly Message[] }
  | { readonly problems: readonly Problem[] }

async function prepare({ certificateHosts, ...body }: PreviewBody, context: NodeContext): Promise<Prepared> {
  const { active, revision, certificates } = context.state()
  const store: CertificateStore = {
    certificates,
    hostsOf(name) {
      const stored = context.state().certificate(name)
      // Clients ignore the common name, which the selection falls back to.
      if (stored !== undefined) return describe(stored).certificates[0]?.names.length ? hostsOf(stored) : new Set()
      return certificateHosts && new Set(certificateHosts.map((host) => host.toLowerCase()))
    },
  }
  const { out: findings, site: published } = await inSlices(publish(active, store, body))
  if (published === undefined) return findings
  const { input, ...site } = published
  const read = await readDocument(input, active)
  const found = read.ok ? await inTurn(() => submissionProblems(active.next(read.document), context)) : read.problems
  const notUploaded = certificateHosts && apiMessages.unknownCertificate({ name: body.certificate ?? '' }).text
  const problems = found.filter(({ message }) => message !== notUploaded).map((one) => findings.inRequest(one))
  if (!read.ok || problems.length > 0) return { problems }
  const texts = { ...codedList('steps', findings.steps), ...codedList('warnings', findings.warnings) }
  return { document: read.document, preview: { revision, ...site, ...texts }, warnings: findings.warnings }
}
