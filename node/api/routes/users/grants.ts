/** Routes that manage the grants of application teams. `changes/authorization` enforces them. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { verbatim } from '../../../../messages/en/common.ts'
import { messageAt } from '../../../../messages/message.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { scopeOf } from '../../../changes/authorization/grant-scope.ts'
import { allRights } from '../../../state/accounts/grants.ts'
import type { Grant, GrantContent } from '../../../state/types.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { GrantBody, GrantParameter, GrantView, RightView } from '../../contract/schemas/grants.ts'
import { submitAsCaller } from '../../core/change.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { grantProblems, grantWarnings } from './grant-checks.ts'
import { createOnlyHeaders, createOnlyOf, refusesExisting } from '../../core/create-only.ts'

/** Only the names of groups can have uppercase letters. */
const normalized = (names: readonly string[] = []): string[] => [
  ...new Set(names.map((name) => name.trim().toLowerCase())),
]

export function grantRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'users')
  const viewOf = (grant: Grant): GrantView => {
    const { removedPools: _removed, ...shown } = grant
    return { ...shown, warnings: grantWarnings(grant, context.state()) }
  }

  routes.get(
    '/session/rights',
    {
      topic: 'session',
      access: 'viewer',
      routine: true,
      summary: 'The sites and pools on which grants give you rights',
      response: { 200: Type.Array(RightView) },
    },
    (request): RightView[] => {
      const grants = identityOfRequest(request).grants?.() ?? []
      if (grants.length === 0) return []
      return allRights.flatMap((right) => {
        const { sites, pools } = scopeOf(grants, right, context.state().active)
        return sites.size + pools.size === 0 ? [] : [{ right, sites: [...sites], pools: [...pools] }]
      })
    },
  )

  routes.get(
    '/grants',
    { access: 'administrator', summary: 'All grants of application teams', response: { 200: Type.Array(GrantView) } },
    () => inSlices(mapSteps(context.state().grants, viewOf)),
  )

  routes.put(
    '/grants/:name',
    {
      access: 'administrator',
      needsQuorum: true,
      byToken: 'unconfined',
      summary: 'Add or replace a grant',
      description: 'Gives viewers rights on sites and pools. It takes effect at once, and creates no revision.',
      params: GrantParameter,
      headers: createOnlyHeaders,
      body: GrantBody,
      response: { 200: GrantView },
    },
    async ({ params: { name }, body }, reply) => {
      await context.readBarrier()
      const exists = context.state().grants.some((one) => one.name === name)
      if (refusesExisting(reply, name, exists)) return reply
      const grant: GrantContent = {
        name,
        rights: [...new Set(body.rights)],
        sites: normalized(body.sites),
        pools: normalized(body.pools),
        users: normalized(body.users),
        groups: [...new Set(body.groups)],
        tokens: normalized(body.tokens),
      }
      const problems = grantProblems(grant, context.state()).slice(0, 100)
      if (problems[0] !== undefined)
        return problem(reply, 'invalid-request', verbatim(messageAt(problems[0], 'message')), { problems })
      const outcome = await submitAsCaller(reply, context, { kind: 'grant-put', grant, ...createOnlyOf(reply) })
      return outcome === undefined ? reply : viewOf({ ...grant, removedPools: [] })
    },
  )

  routes.delete(
    '/grants/:name',
    {
      access: 'administrator',
      needsQuorum: true,
      summary: 'Remove a grant',
      params: GrantParameter,
      response: { 204: { type: 'null' } },
    },
    async ({ params: { name } }, reply) => {
      const outcome = await submitAsCaller(reply, context, { kind: 'grant-delete', name })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}
