/** Declares routes, and defines the dependencies that every route module receives. */
import type { FastifyContextConfig, FastifyInstance, FastifyReply, FastifyRequest, FastifySchema } from 'fastify'
import type { Static, TSchema } from 'typebox'
import type { Log } from '../../observe/node-log/log.ts'
import type { ApiTokens } from '../auth/api-token.ts'
import type { NodeContext } from './context.ts'
import type { SecondFactors } from '../auth/second-factors.ts'
import type { SessionRecord } from '../auth/session-record.ts'
import type { SignInAudit } from '../auth/sign-in-audit.ts'
import type { SignInLimit } from '../auth/sign-in-limit.ts'
import type { SignedSessions } from '../auth/signed-session.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Only for the OpenAPI document. In `schema`, it would make Fastify keep a table of serializers for each route. */
    response?: FastifySchema['response']
  }
}

export interface RouteOptions {
  readonly context: NodeContext
  readonly record: SessionRecord
  readonly sessions: SignedSessions
  readonly apiTokens: ApiTokens
  readonly secondFactors: SecondFactors
  readonly signInLimit: SignInLimit
  readonly signInAudit: SignInAudit
  readonly log: Log
  /** The unix socket: every request is the local administrator. */
  readonly local: boolean
  /** Served over TLS: cookies are marked Secure. */
  readonly tls: boolean
  /** Monotonic milliseconds. */
  readonly now: () => number
}

/** Path prefix of all routes. */
export const apiPrefix = '/api/v1'

/** A route's access rules (`../auth/guard.ts`), schemas and OpenAPI texts. */
interface Route<Params, Query, Body>
  extends
    Pick<
      FastifyContextConfig,
      | 'access'
      | 'grant'
      | 'byToken'
      | 'alsoTopic'
      | 'changes'
      | 'takesLong'
      | 'routine'
      | 'answerAgain'
      | 'stateless'
      | 'needsLeader'
      | 'needsActive'
      | 'needsQuorum'
    >,
    FastifySchema {
  /** Overrides the topic of `routesOf`. */
  readonly topic?: string
  readonly bodyLimit?: number
  readonly params?: Params
  readonly querystring?: Query
  readonly body?: Body
}

type Input<Schema> = Schema extends TSchema ? Static<Schema> : unknown
type Handler<Request, Extra extends unknown[]> = (request: Request, reply: FastifyReply, ...extra: Extra) => unknown
const methods = ['get', 'put', 'post', 'patch', 'delete'] as const
type Method = (typeof methods)[number]

/** Adds routes by method. The request's types follow from the schemas. `Extra`: further arguments of the handlers. */
export type Routes<Extra extends unknown[] = []> = Record<
  Method,
  <Params, Query, Body>(
    path: string,
    route: Route<Params, Query, Body>,
    handler: NoInfer<
      Handler<FastifyRequest<{ Params: Input<Params>; Querystring: Input<Query>; Body: Input<Body> }>, Extra>
    >,
  ) => void
>

/** Builds `Routes` from one function for all methods. */
export function byMethod<Extra extends unknown[]>(
  add: (
    method: Method,
    path: string,
    route: Route<unknown, unknown, unknown>,
    handler: Handler<FastifyRequest, Extra>,
  ) => void,
): Routes<Extra> {
  return Object.fromEntries(methods.map((method) => [method, add.bind(undefined, method)])) as unknown as Routes<Extra>
}

/** The routes of one topic, which is their OpenAPI tag and the scope that an API token needs. */
export function routesOf(app: FastifyInstance, defaultTopic: string): Routes {
  return byMethod<[]>((method, path, { topic = defaultTopic, bodyLimit, response, ...route }, handler) => {
    const {
      access,
      grant,
      byToken,
      alsoTopic,
      changes,
      takesLong,
      routine,
      answerAgain,
      stateless,
      needsLeader,
      needsActive,
      needsQuorum,
      ...schema
    } = route
    const config = {
      access,
      grant,
      byToken,
      alsoTopic,
      changes,
      takesLong,
      routine,
      answerAgain,
      stateless,
      needsLeader,
      needsActive,
      needsQuorum,
      response,
    } as FastifyContextConfig
    const limit = bodyLimit === undefined ? {} : { bodyLimit }
    app[method](path, { config, schema: { tags: [topic], ...schema }, ...limit }, handler)
  })
}
