/** The type declarations of scripts, and the route tester's run of scripts. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { messageAt, MessageError } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { prepareChecks, readDocument } from '../../api/core/document.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { maxDocumentBytes } from '../../api/routes/config/config.ts'
import { ScriptTestBody, ScriptTestView } from './api-schemas.ts'
import { runSamples, sampleProblem, syntaxProblems, withDrafts } from './api-trial.ts'
import { scriptDeclarations } from './declarations.ts'
import { scriptTrialMessages } from './messages/trial-en.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import { testableBy, visibleTo } from '../../api/core/masking.ts'

/** Tests share a queue with large configuration changes, and must not fill it. */
const maxPendingTests = 3

export function scriptRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.get(
    '/script-types',
    {
      access: 'viewer',
      summary: 'The TypeScript declarations for scripts',
      response: { 200: Type.Object({ declarations: Type.String() }) },
    },
    () => ({ declarations: scriptDeclarations }),
  )

  let pendingTests = 0
  routes.post(
    '/route-test/scripts',
    {
      access: 'viewer',
      changes: false,
      bodyLimit: maxDocumentBytes,
      summary: "Run a sample request through a listener's routes and scripts; nothing is sent",
      description:
        'Only administrators can run a source that is not applied. Conditions are masked as in `maskedRoutes` of /route-test.',
      body: ScriptTestBody,
      response: { 200: ScriptTestView },
    },
    async (request, reply) => {
      const { listener, document: given, scripts: drafts, ...sample } = request.body
      const { active } = context.state()
      const base =
        given === undefined ? ({ ok: true, document: active.stored } as const) : await readDocument(given, active)
      const read = base.ok ? await withDrafts(active.next(base.document), drafts) : base
      if (!read.ok)
        return problem(reply, 'invalid-document', apiMessages.invalidDocument(), { problems: read.problems })
      const applied = new Set(active.stored.scripts?.map(({ source }) => source))
      const hasNewCode = read.document.scripts?.some(({ source }) => !applied.has(source)) === true
      if (hasNewCode && !hasRole(identityOfRequest(request), 'administrator'))
        return problem(reply, 'forbidden', scriptTrialMessages.forbidden())
      const draft = active.next(read.document)
      await prepareChecks(draft)
      const problems = hasNewCode ? syntaxProblems(draft.expanded) : []
      if (problems.length > 0) return problem(reply, 'invalid-document', apiMessages.invalidDocument(), { problems })
      const fault = sampleProblem(draft.expanded, listener, sample)
      if (fault !== undefined)
        return problem(reply, 'invalid-request', scriptTrialMessages.invalid({ cause: messageAt(fault, 'message') }), {
          problems: [fault],
        })
      if (pendingTests >= maxPendingTests)
        throw Object.assign(new MessageError(scriptTrialMessages.busy()), { statusCode: 429, retryAfterMs: 2000 })
      const document = testableBy(request, visibleTo(request, read.document), context.directory)
      pendingTests++
      const [result] = await runSamples(document, listener, [sample]).finally(() => pendingTests--)
      return result
    },
  )
}
