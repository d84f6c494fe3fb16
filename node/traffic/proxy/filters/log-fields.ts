/** Reads the further fields of the access log (`../telemetry/log-fields.ts`) from the request and from the response. */
import type { FilterFactory } from '../http/filter.ts'
import { withoutReplaced } from '../http/message/errors.ts'
import { ResponseView } from '../rules/response-view.ts'
import { noteRequest } from '../telemetry/request-note.ts'

const response = new ResponseView()

export const logRequestFields: FilterFactory = ({ listener, route }) => {
  const { fields } = listener.observer.ofRoute(route)
  if (fields === undefined) return undefined
  return {
    usesVariables: fields.mayReadRequestId,
    onArrival(exchange, _head, arrived) {
      if (exchange.reroutes > 0) return
      exchange.note ??= noteRequest(undefined, false)
      exchange.note.fields = fields.read(arrived, exchange.client, exchange.variables)
    },
  }
}

export const logResponseFields: FilterFactory = ({ listener, route }) => {
  if (listener.observer.ofRoute(route).fields?.readsResponse !== true) return undefined
  return {
    onResponseHead: ({ note, client }, head) => note?.fields?.readResponse(response.use(head), client),
    onLocalReply: ({ note, client }, head, _failed, reply) =>
      note?.fields?.readResponse(response.use(head, withoutReplaced(reply, head)), client),
  }
}
