/** Generated from the schema by `node node/config/reference/generate.ts`. Do not edit. */

export interface FieldRule {
  /** For a direct field of a level: `inheritedBy` of a filter, or `paths` and `pools` for a setting of a path's route and servers. */
  readonly by?: 'all' | 'routes' | 'paths' | 'pools'
  readonly default?: unknown
  /** These four are annotations: see schema/base/parts.ts. */
  readonly inherited?: false
  readonly overrides?: readonly string[]
  readonly addsUp?: true
  readonly refuses?: true
  /** For a group of fields. */
  readonly fields?: Readonly<Record<string, FieldRule>>
  /** For a list of named entries: the fields that name one, each with its default or null. */
  readonly identifiedBy?: Readonly<Record<string, unknown>>
  /** For such a list. Without it, an entry is replaced whole. */
  readonly entries?: FieldRule
}

/** The settings that are inherited field by field. */
export const inheritedFields: Readonly<Record<string, FieldRule>> = {
  rewriteResponse: {"by":"all","fields":{"location":{"default":[]},"cookieDomain":{"default":[]},"cookiePath":{"default":[]},"cookieSecure":{},"cookieHttpOnly":{},"cookieSameSite":{},"cookieFlags":{"identifiedBy":{"name":null},"entries":{"fields":{"name":{},"secure":{},"httpOnly":{},"sameSite":{}}}}}},
  cache: {"by":"all","fields":{"enabled":{"inherited":false},"key":{"fields":{"query":{"overrides":["ignoreQuery"]},"ignoreQuery":{"overrides":["query"]},"headers":{},"cookies":{}}},"ttl":{},"heuristicFreshness":{},"staleWhileRevalidate":{"default":"0s"},"staleIfError":{"default":"1m"},"lockTimeout":{"default":"5s"},"allowAuthenticated":{"default":false}}},
  compression: {"by":"all","fields":{"enabled":{"inherited":false},"encodings":{"default":["zstd","br","gzip"]},"types":{"default":["text/*","application/json","application/*+json","application/x-ndjson","application/javascript","application/xml","application/*+xml","application/wasm","image/svg+xml","font/otf","font/ttf"]},"minBytes":{"default":1024},"gzipLevel":{"default":4},"brotliLevel":{"default":4},"zstdLevel":{"default":3},"backOff":{"default":true}}},
  auth: {"by":"routes","fields":{"enabled":{"inherited":false},"provider":{"overrides":["claims"]},"claims":{"default":[],"identifiedBy":{"name":null},"entries":{"fields":{"name":{},"values":{"default":[]}}}}}},
  cors: {"by":"all","fields":{"enabled":{"inherited":false},"origins":{"default":[]},"methods":{"default":["GET","HEAD","POST","PUT","PATCH","DELETE"]},"allowHeaders":{"default":["Authorization","Content-Type"]},"exposeHeaders":{"default":[]},"credentials":{"default":false},"preflightMaxAge":{"default":"10m"}}},
  waf: {"by":"all","fields":{"enabled":{"inherited":false},"mode":{"default":"block"},"ruleSet":{"overrides":["exclusions"]},"paranoiaLevel":{"default":1},"anomalyThreshold":{"default":5},"exclusions":{"default":[],"addsUp":true},"maxInspectedBytes":{"default":131072},"oversizedBody":{"default":"reject"},"maxArguments":{"default":1000},"inspectionTimeout":{"default":"5s"},"failurePolicy":{"default":"closed"}}},
  challenge: {"by":"routes","fields":{"enabled":{"inherited":false},"requests":{},"per":{"default":"1m"},"difficulty":{"default":18},"clearanceTime":{"default":"1h"},"exempt":{"default":[]}}},
  responseRate: {"by":"all","fields":{"enabled":{"inherited":false},"bytesPerSecond":{"default":1048576},"afterBytes":{}}},
  requestBuffering: {"by":"all","fields":{"enabled":{"inherited":false},"bodies":{"default":"without-length"},"maxBytes":{"default":4294967296},"oversizedBody":{"default":"reject","overrides":["maxBytes"]}}},
  replace: {"by":"all","fields":{"enabled":{"inherited":false},"rules":{"default":[]},"types":{"default":["text/html"]},"once":{"default":false},"ignoreCase":{"default":false}}},
  maintenance: {"by":"routes","fields":{"enabled":{"inherited":false},"allow":{"default":[]},"body":{}}},
  spiffe: {"by":"routes","fields":{"enabled":{"inherited":false},"allow":{},"header":{}}},
  rewrite: {"by":"paths","fields":{"prefix":{"overrides":["regex","replacement","target"]},"regex":{"overrides":["prefix","replacement","target"]},"replacement":{"overrides":["prefix","target"]},"target":{"overrides":["prefix","regex","replacement"]},"host":{},"decodeSlashes":{},"last":{}}},
  mirror: {"by":"paths","fields":{"pool":{},"percent":{"default":100},"maxBodyBytes":{"default":0}}},
  timeouts: {"by":"paths","fields":{"request":{},"serverIdle":{},"tunnel":{}}},
  retries: {"by":"paths","fields":{"attempts":{"default":1},"after":{"default":["connect-failure","reset"]},"statuses":{"default":[]},"budgetPercent":{"default":20},"maxBodyBytes":{"default":0},"grpcStatuses":{}}},
  priority: {"by":"paths"},
  rewriteRedirects: {"by":"paths"},
  accessLog: {"by":"paths","fields":{"format":{},"sample":{},"destination":{},"fields":{"identifiedBy":{"name":null},"entries":{"fields":{"name":{},"value":{}}}}}},
  balance: {"by":"pools","overrides":["hash"]},
  connectTimeout: {"by":"pools"},
  serverIdleTimeout: {"by":"pools"},
  retryDelay: {"by":"pools"},
  maxIdleConnections: {"by":"pools"},
  keepAlive: {"by":"pools"},
  connectionReuse: {"by":"pools"},
  retryOnBackup: {"by":"pools"},
  abortOnClose: {"by":"pools"},
  panicThreshold: {"by":"pools"},
  serveWhenSlow: {"by":"pools"},
  slowStart: {"by":"pools"},
  drainTimeout: {"by":"pools"},
  closeOnDown: {"by":"pools"},
  circuitBreaker: {"by":"pools","fields":{"failures":{"default":20},"openTime":{"default":"10s"},"trials":{"default":3}}},
  unavailableOnConnectFailure: {"by":"pools"},
  hash: {"by":"pools","fields":{"on":{"default":"source","overrides":["name","value"]},"name":{},"value":{},"balanceFactor":{"default":0},"memberKey":{}}},
  dynamicWeights: {"by":"pools"},
  minimumMembers: {"by":"pools"},
  tcpKeepalive: {"by":"pools","fields":{"enabled":{},"idle":{},"interval":{},"count":{}}},
  persistence: {"by":"pools","fields":{"type":{"default":"none","overrides":["cookieName","header","ttl","maxEntries","ipv6PrefixLength","group","cookie"]},"cookieName":{},"header":{},"ttl":{"default":"30m"},"maxEntries":{"default":100000},"ipv6PrefixLength":{"default":64},"group":{},"cookie":{"default":{"path":"/","maxAge":"0s","secure":"auto","httpOnly":true,"sameSite":"lax","toMember":false},"fields":{"path":{"default":"/"},"domain":{},"maxAge":{"default":"0s"},"secure":{"default":"auto"},"httpOnly":{"default":true},"sameSite":{"default":"lax"},"toMember":{"default":false}}}}},
  maxConnections: {"by":"pools"},
  queue: {"by":"pools","fields":{"maxLength":{"default":1000},"timeout":{"default":"10s"},"priorityHeader":{}}},
  concurrencyLimit: {"by":"pools","fields":{"minimum":{"default":4},"maximum":{"default":10000},"tolerance":{"default":200}}},
  forecast: {"by":"pools","fields":{"requestsPerSecondPerMember":{},"headroomPercent":{"default":20},"leadTime":{"default":"30m"},"minMembers":{"default":1},"maxMembers":{}}},
  sourceAddresses: {"by":"pools"},
  sourceAddressSelection: {"by":"pools"},
  alarms: {"by":"pools","fields":{"errorRatePercent":{},"latencyMs":{},"minRequests":{},"severity":{}}},
  poolRetries: {"by":"pools"},
  passiveHealth: {"by":"pools","fields":{"failures":{},"minimumClients":{},"statuses":{},"errorRate":{},"window":{},"minimumRequests":{},"ejectionTime":{},"maxEjectionTime":{},"maxEjected":{}}},
}

/** The guards that consist of several checks. */
export const guardChecks: Readonly<Record<string, FieldRule>> = {
  geo: {"fields":{"enabled":{"inherited":false},"allowCountries":{"default":[],"overrides":["allowAsns"],"refuses":true},"denyCountries":{"default":[],"addsUp":true,"refuses":true},"allowAsns":{"default":[],"overrides":["allowCountries"],"refuses":true},"denyAsns":{"default":[],"addsUp":true,"refuses":true},"allowPrivate":{"default":false,"addsUp":true}}},
  ban: {"fields":{"enabled":{"inherited":false},"requests":{"refuses":true},"errors":{"refuses":true},"errorStatuses":{"default":[401,403,429]},"per":{"default":"1m"},"banTime":{"default":"10m"},"exempt":{"default":[],"addsUp":true}}},
  access: {"fields":{"enabled":{"inherited":false},"allowSources":{"default":[],"overrides":["allowLists"],"refuses":true},"denySources":{"default":[],"addsUp":true,"refuses":true},"allowLists":{"overrides":["allowSources"],"refuses":true},"denyLists":{"addsUp":true,"refuses":true},"authExempt":{"default":[],"inherited":false},"limitExempt":{"default":[],"addsUp":true},"maxRequestsPerSource":{"refuses":true},"limitGroup":{},"clientAuthority":{},"certificateOptional":{"default":false},"subjectRegex":{},"maxIntermediates":{}}},
}
