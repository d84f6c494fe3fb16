/** The request headers with which a writer names itself, the revision that it has read, and the form of its file. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { writersMessages } from '../../../messages/en/writers.ts'
import type { Message } from '../../../messages/message.ts'
import type { EffectOptions } from '../../changes/all-effects.ts'
import type { Base } from '../../changes/rebase.ts'
import { additionKey } from '../../config/change/addition.ts'
import { isFields } from '../../config/values/fields.ts'
import { invalidField } from '../contract/problems.ts'
import { YamlText } from './document.ts'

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
  'haechi-part': {
    type: 'string',
    description:
      'The document is the active one with a part merged in: `replace`, or `add` for a part with `x-haechi-part: add`. Taking over an object of the same name is then a hard effect.',
  },
  'haechi-intent': {
    type: 'string',
    description:
      '`edit`: the body is what you have read, with your edits, and a drain or other state that you set is operational. Without it, the body is a file: it keeps the operational states about which it is silent. `rollback` makes `POST /config/validate` preview a rollback to the body, and `revert` the undoing of one revision.',
  },
} as const

export const isManagerName = (name: string): boolean => /^[a-z0-9-]{1,63}$/.test(name) && name !== 'kubernetes'
export const managerOf = ({ headers }: FastifyRequest): string | undefined => headers['haechi-manager']?.toString()

/** What the file of a writer is, as far as its request shows that. */
export function formOf(request: FastifyRequest, base: Base | undefined): EffectOptions['form'] {
  const { method, routeOptions, headers, body } = request
  const isDocument = /\/v1\/config(\/validate|\/schedules)?$/.test(routeOptions.url ?? '')
  if (isDocument && method === 'PATCH') return isAddition(body) ? 'addition' : 'part'
  if (headers['haechi-part'] !== undefined) return headers['haechi-part'] === 'add' ? 'addition' : 'part'
  return (base?.isWhole ?? (isDocument && headers['haechi-intent'] !== 'rollback')) ? 'whole' : undefined
}

function isAddition(body: unknown): boolean {
  if (!(body instanceof YamlText)) return isFields(body) && additionKey in body
  return body.decoded.ok && body.decoded.text.includes(`${additionKey}: add`)
}

/** Checks the headers, and returns the base revision if there is one. Undefined if an error response was sent. */
export function readWriter(reply: FastifyReply): Partial<Pick<Base, 'revision' | 'isWhole'>> | undefined {
  const refuse = (header: string, cause: Message): undefined =>
    void invalidField(reply, cause, `/headers/${header}`, cause)
  const manager = managerOf(reply.request)
  if (manager !== undefined && !isManagerName(manager))
    return refuse('haechi-manager', writersMessages.managerInvalid())
  if (!/^(replace|add)$/.test(String(reply.request.headers['haechi-part'] ?? 'replace')))
    return refuse('haechi-part', writersMessages.partInvalid())
  if (!['edit', 'rollback', 'revert', undefined].includes(reply.request.headers['haechi-intent']?.toString()))
    return refuse('haechi-intent', writersMessages.intentInvalid())
  const { 'haechi-base-revision': base, 'if-match': ifMatch } = reply.request.headers
  if (base === undefined) return {}
  const match = /^("?)(\d{1,15})\1(\s*;\s*whole)?$/.exec(String(base))
  if (match === null || ifMatch !== undefined) return refuse('haechi-base-revision', writersMessages.baseInvalid())
  return { revision: Number(match[2]), isWhole: match[3] !== undefined }
}
