/** Settings of the web application firewall (docs/filters/waf.md). */
import Type, { type Static } from 'typebox'
import { wafMessages } from './messages/en.ts'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  closed,
  Duration,
  httpProtocols,
  methodPattern,
  namePattern,
  OneOf,
  OptionalField,
  pathPattern,
} from '../../config/schema/base/parts.ts'
import {
  inspectedBytesRange,
  wafContentTypePattern,
  wafEngineDefaults,
  wafFieldPattern,
  wafHostPattern,
  wafProfilePattern,
  wafTagPattern,
  wafTargetPattern,
} from './values.ts'
import { nonRedirectRoutes } from '../../config/values/route-kinds.ts'

export const WafExclusion = Type.Object(
  {
    rule: Type.Optional(Type.Integer({ minimum: 1, maximum: 999_999_999, description: 'Id of the rule.' })),
    tag: Type.Optional(
      Type.String({
        pattern: wafTagPattern,
        maxLength: 128,
        description: 'Instead of `rule`: all rules with this tag, such as `attack-sqli`.',
      }),
    ),
    profile: Type.Optional(
      Type.String({
        pattern: wafProfilePattern,
        maxLength: 63,
        description:
          'Instead of `rule`: an application profile. Built in: `git`, `registry`, `s3`, `rest`. Others, such as `wordpress`, come from the rule set. CRS 3 includes them; in CRS 4, `plugins/NAME-rule-exclusions-before.conf` is the profile `NAME`. An unknown profile is refused, or with a `ruleSet` reported in the status and the log.',
      }),
    ),
    freeText: Type.Optional(
      Type.String({
        pattern: wafFieldPattern,
        maxLength: 136,
        description:
          'Instead of `rule`: no rule inspects the value of `arg:NAME`, `header:NAME` or `cookie:NAME`. `*` stands for one array index or id. See docs/filters/waf.md.',
      }),
    ),
    files: OptionalField(
      Type.Boolean({
        description:
          'Instead of `rule`: with `true`, bodies are files of any type and size, and are not inspected, not even forms or JSON. The request line and headers still are. A PUT may have any file extension.',
      }),
      { implied: false },
    ),
    maxInspectedBytes: OptionalField(
      Type.Integer({
        ...inspectedBytesRange,
        description:
          "Instead of `rule`: a higher limit than the WAF's `maxInspectedBytes`, for large forms. The whole body is inspected. If several entries match, the highest holds.",
      }),
      { unit: 'bytes' },
    ),
    path: Type.Optional(
      Type.String({
        pattern: pathPattern,
        maxLength: 512,
        description:
          'Only for this path and the paths below it, however the client percent-encodes them. `*` is refused, or logged if it is already stored. A request with `..` or `%25` in its path gets no exclusion that has a path. Left out: every path.',
      }),
    ),
    pathPattern: Type.Optional(
      Type.String({
        pattern: pathPattern,
        maxLength: 512,
        description:
          'Instead of `path`: the same, but a segment `*` matches any one segment. That segment must have no `;`, backslash, or encoded `/`, `?` or `#`. Only a final `*` matches a script, such as `login.php`.',
      }),
    ),
    target: Type.Optional(
      Type.String({
        pattern: wafTargetPattern,
        maxLength: 136,
        description:
          'The rule skips only this part of the request: `arg:NAME`, `header:NAME` or `cookie:NAME`; without a name, all of that kind. JSON values have names such as `json.user.name`. Left out: the rule is off.',
      }),
    ),
    host: Type.Optional(
      Type.String({
        pattern: wafHostPattern,
        maxLength: 253,
        description:
          'Only for requests to this host, in any letter case and with any port. A trailing dot and X-Forwarded-Host are ignored. Clients choose the host, so this separates sites only if routes or members tell them apart by it. Left out: every host.',
      }),
    ),
    method: Type.Optional(
      Type.String({
        pattern: methodPattern,
        description: 'Only for requests with this method, such as `PUT`. Left out: every method.',
      }),
    ),
    contentType: Type.Optional(
      Type.String({
        pattern: wafContentTypePattern,
        maxLength: 80,
        description:
          'Only for requests with this media type, such as `text/calendar` or `image/*`; `none` means without a Content-Type. The header may have any letter case, and parameters without `/` or `,`. Clients choose the type, so this protects only an application that respects it. Left out: every type.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Turns on an application profile, declares free text or files, raises the body limit, or turns a rule off.',
  },
)
export type WafExclusion = Static<typeof WafExclusion>

const Exclusions = (description: string) => Type.Array(WafExclusion, { maxItems: 256, description })

export const Waf = FilterField(
  {
    mode: OneOf(['detect', 'block'], {
      default: 'block',
      description:
        '`block`: an attack gets 403, and request trailers are removed, because the rules do not see them. So are other spellings of Content-Type and Content-Encoding. `detect`: it is recorded, and no request is refused. The console starts a new WAF in `detect`.',
    }),
    ruleSet: OptionalField(
      Type.String({
        pattern: namePattern,
        maxLength: 63,
        description:
          'Name of an uploaded Core Rule Set archive, or of a rule file that adds to the installed rule set. At most four can be in use. From an archive, `crs-setup.conf` or `crs-setup.conf.example`, `rules/*.conf`, and the files in `plugins` that end in `-config.conf`, `-before.conf` or `-after.conf` are loaded; it may have 64 MiB unpacked, 8 MiB of rules and 2 MiB of data files. The installed set is `/etc/modsecurity/crs/crs-setup.conf` with `/usr/share/modsecurity-crs/rules`. Left out: the rule set installed on the node.',
      }),
      { overrides: ['exclusions'] },
    ),
    paranoiaLevel: Type.Integer({
      minimum: 1,
      maximum: 4,
      default: 1,
      description: 'A higher level enables more rules, and causes more false positives.',
    }),
    anomalyThreshold: Type.Integer({
      minimum: 1,
      maximum: 10_000,
      default: 5,
      description: 'The anomaly score from which a request is an attack. A critical rule adds 5.',
    }),
    exclusions: annotated(
      Type.Array(WafExclusion, {
        maxItems: 256,
        default: [],
        description:
          'Exceptions for false positives. They add to the inherited ones, unless `ruleSet` names another rule set.',
      }),
      { addsUp: true },
    ),
    maxInspectedBytes: annotated(
      Type.Integer({
        ...inspectedBytesRange,
        default: 128 * 1024,
        description:
          'How much of a request body is buffered and inspected. With `oversizedBody: reject`, files in a multipart form do not count. A part that could be read as a field does, such as one with an empty or repeated `filename`.',
      }),
      { unit: 'bytes' },
    ),
    oversizedBody: OneOf(['reject', 'partial'], {
      default: 'reject',
      description:
        'For a body larger than `maxInspectedBytes`. `reject`: 413. `partial`: its start is inspected, and the rest passes uninspected.',
    }),
    maxArguments: Type.Integer({
      minimum: 1,
      maximum: 10_000,
      default: 1000,
      description: 'A request with more query parameters, form fields and JSON values is treated as an attack.',
    }),
    inspectionTimeout: Duration(
      '5s',
      'Longest time for the inspection of a request, including the queue. Requests that have waited a fifth of it get at most every second turn, and after four fifths only an idle engine. An engine that uses more CPU time on one request is replaced. While the first engine starts, requests wait up to 20 s longer.',
    ),
    failurePolicy: OneOf(['closed', 'open'], {
      default: 'closed',
      description:
        'For a request that cannot be inspected in `block` mode. `closed`: it gets 503. `open`: it passes uninspected.',
    }),
  },
  'Web application firewall: inspects requests with ModSecurity and the OWASP Core Rule Set.',
  { inheritedBy: 'all', appliesToRoutes: nonRedirectRoutes },
)

const WafEngine = Type.Object(
  {
    processes: Type.Integer({
      minimum: 1,
      maximum: 64,
      default: wafEngineDefaults.processes,
      description:
        'Engine processes per node and rule set, each using at most one core. Half of them, rounded down, run only under load, so set 3 or more to keep two ready. See docs/filters/waf.md.',
    }),
    screen: OptionalField(
      Type.Boolean({
        description:
          'Whether requests that no rule can match skip ModSecurity. Verdicts stay the same. Multipart, XML, bodies above 128 KiB and unusual encodings always get the full inspection. So does a request that reaches an unsupported part of a rule, such as `t:md5`, `allow`, or more than 16 `@ipMatch` lists. ModSecurity rechecks an engine’s first 10 screened requests, and then 1 in 500. If it disagrees, which is a bug to report, the node raises `node-degraded` and turns the screen off until the rules or this field change, or it restarts. Left out: true.',
      }),
      { implied: true },
    ),
    maxQueuedRequests: Type.Integer({
      minimum: 1,
      maximum: 100_000,
      default: wafEngineDefaults.maxQueuedRequests,
      description: 'Requests that may wait for an engine, per proxy worker and rule set.',
    }),
    maxQueuedBytes: annotated(
      Type.Integer({
        minimum: 1024 * 1024,
        maximum: 1024 * 1024 * 1024,
        default: wafEngineDefaults.maxQueuedBytes,
        description:
          'Total size of those requests. Unfinished bodies, and requests in `detect` mode, each get as much again. Above that, stalled bodies and those of the largest user fail first, which can reset an HTTP/2 or HTTP/3 stream. Requests in `detect` mode get an engine last.',
      }),
      { unit: 'bytes' },
    ),
  },
  { ...closed, description: 'The processes that run the web application firewall, and their queue.' },
)

export const wafSchema = {
  filters: { waf: Waf },
  listener: {
    defaultPoolWafExclusions: OptionalField(
      Exclusions('WAF exclusions only for requests that match no route, in addition to `waf.exclusions`.'),
      { appliesTo: httpProtocols },
    ),
  },
  route: {
    wafExclusions: OptionalField(
      Exclusions(
        'WAF exclusions only for this route, in addition to those of its `waf`. An ambiguous path gets 400 if it would gain those of another route to the same pool.',
      ),
      { appliesToRoutes: nonRedirectRoutes },
    ),
  },
  site: {
    wafExclusions: Type.Optional(
      Exclusions("WAF exclusions only for this site, in addition to those of its listeners' `waf`."),
    ),
  },
  document: { wafEngine: Type.Optional(WafEngine) },
  patternText: {
    [wafContentTypePattern]: wafMessages.contentTypePattern(),
    [wafHostPattern]: wafMessages.hostPattern(),
    [wafProfilePattern]: wafMessages.profilePattern(),
    [wafFieldPattern]: wafMessages.fieldPattern(),
    [wafTagPattern]: wafMessages.tagPattern(),
    [wafTargetPattern]: wafMessages.targetPattern(),
  },
  durationLimits: { inspectionTimeout: { minimumMs: 10, maximumMs: 60_000 } },
} satisfies FeatureSchema
