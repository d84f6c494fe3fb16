/** The commands that prepare the members of a listener with `forward: direct` or `transparent: true`. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { memberSetup } from '../../../traffic/forward/setup/member-setup.ts'
import { problem } from '../../contract/problems.ts'
import { MemberSetupBody, MemberSetupView } from '../../contract/schemas/member-setup.ts'
import { readDocument } from '../../core/document.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { maxDocumentBytes } from './config.ts'

export function memberSetupRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.post(
    '/member-setup',
    {
      access: 'viewer',
      changes: false,
      bodyLimit: maxDocumentBytes,
      summary: 'Commands that prepare the members of a direct or transparent listener; nothing is changed',
      body: MemberSetupBody,
      response: { 200: MemberSetupView },
    },
    async ({ body }, reply): Promise<MemberSetupView | FastifyReply> => {
      const { active } = context.state()
      const given = body.document === undefined ? undefined : await readDocument(body.document, active)
      if (given?.ok === false)
        return problem(reply, 'invalid-document', apiMessages.invalidDocument(), { problems: given.problems })
      const document = (given === undefined ? active : active.next(given.document)).expanded
      const listener = document.listeners.find(({ name }) => name === body.listener)
      if (listener === undefined)
        return problem(reply, 'not-found', apiMessages.noListener({ name: JSON.stringify(body.listener) }))
      return memberSetup(document, listener)
    },
  )
}
