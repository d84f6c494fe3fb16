/** The request headers with which a writer names itself and the revision that it has read. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { writersMessages } from '../../../messages/en/writers.ts'
import type { Message } from '../../../messages/message.ts'
import type { Base } from '../../changes/rebase.ts'
import { invalidField } from '../contract/problems.ts'

/** For the OpenAPI document. `readWriter` checks them. */
export const writerHeaders = {
  'haechi-base-revision': {
    type: 'string',
    description:
      'Instead of If-Match: the revision that you have read, such as `12`. Later changes to other objects are kept, and are no conflict. With `12;whole`, only those of a Kubernetes controller are allowed.',
  },
  'haechi-manager': {
    type: 'string',
    description:
      'The tool that makes the change, such as `git`. It becomes the manager of the objects that it adds or changes.',
  },
} as const

export const isManagerName = (name: string): boolean => /^[a-z0-9-]{1,63}$/.test(name) && name !== 'kubernetes'
export const managerOf = ({ headers }: FastifyRequest): string | undefined => headers['haechi-manager']?.toString()

/** Checks both headers, and returns the base revision if there is one. Undefined if an error response was sent. */
export function readWriter(reply: FastifyReply): Partial<Pick<Base, 'revision' | 'isWhole'>> | undefined {
  const refuse = (header: string, cause: Message): undefined =>
    void invalidField(reply, cause, `/headers/${header}`, cause)
  const manager = managerOf(reply.request)
  if (manager !== undefined && !isManagerName(manager))
    return refuse('haechi-manager', writersMessages.managerInvalid())
  const { 'haechi-base-revision': base, 'if-match': ifMatch } = reply.request.headers
  if (base === undefined) return {}
  const match = /^("?)(\d{1,15})\1(\s*;\s*whole)?$/.exec(String(base))
  if (match === null || ifMatch !== undefined) return refuse('haechi-base-revision', writersMessages.baseInvalid())
  return { revision: Number(match[2]), isWhole: match[3] !== undefined }
}
