/**
 * The order in which a request passes the filters. A response passes them in reverse. It is apart from their code in
 * `filters.ts`, so that predictions need not load that. A filter with settings has the name of its field.
 */
export const filterOrder = [
  // Last for a response, so that it logs what the client gets.
  'logResponseFields',
  // After header edits for a response, so that it sees what they have set.
  'altSvc',
  'requestId',
  'logRequestFields',
  'ban',
  'geo',
  'access',
  'spiffe',
  'spiffeHeaders',
  'checkedHeaders',
  'ruleHeaders',
  'rateLimit',
  'responseHeaderValues',
  'loginEndpoints',
  // After the login's callback, which a site needs even if it refuses all but a few paths.
  'deny',
  'redirect',
  'listenerRuleRedirect',
  'cors',
  // Before authentication, whose service may be down too.
  'maintenance',
  'challenge',
  'identityHeaders',
  'auth',
  'waf',
  // Before scripts, which could select another route for a request that a rule has refused.
  'listenerRuleResponse',
  'scripts',
  'routeRules',
  'redirectAfterRules',
  'respond',
  'rewriteLast',
  'poolMap',
  // Before every filter that changes a response body, so that it counts the bytes that the client gets.
  'responseRate',
  'compression',
  'scriptResponses',
  'stickyCookie',
  // After header edits for a response, and before the cookies and cache directives that other filters depend on.
  'responseRules',
  // After header edits for a response, so that it can remove the lifetime that they have set.
  'fallbackCaching',
  'setHeaders',
  'rewrite',
  'rewriteResponse',
  // First for a response, so that `rewriteResponse` does not bring a removed field back.
  'removeHeaders',
  // These two follow the header edits, which can pass on what a client has sent.
  'directoryPassword',
  'forgedHeaders',
  // These two rewrite fields, and must not bring a removed one back.
  'restoreEntityTags',
  'webdav',
  // Before the cache, which so stores the original text.
  'replace',
  'static',
  'cache',
  'cacheWarming',
  // After every filter that may reply, so that only bodies for members take memory.
  'requestBuffering',
  'mirror',
  // Last, so that it sees the path that the member gets.
  'spans',
] as const

export type ChainPosition = (typeof filterOrder)[number]
