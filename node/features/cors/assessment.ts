/** For the review of a change: CORS matters only to requests with an origin, and preflights skip authentication. */
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { hasName } from '../../changes/review/model/request.ts'
import { corsMessages } from './messages/en.ts'

export const corsAssessment: Assessment<'cors'> = {
  filter: 'cors',
  prepare({ settings }) {
    const doubt = { reason: corsMessages.reviewDoubt(), settings }
    const reply = { status: 204, cause: corsMessages.reviewCause() }
    return (_client, request) => {
      if (!hasName(request, 'headers', 'origin')) return {}
      const isPreflight = request.method === 'OPTIONS' && hasName(request, 'headers', 'access-control-request-method')
      return isPreflight ? { reply, doubt } : { doubt }
    }
  },
}
