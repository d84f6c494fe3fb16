/**
 * The directives and rules that Haechi puts around a rule set. All routes share one loaded copy: a request brings its
 * route's settings in its transaction id, which no client can influence, and these rules read them from there.
 */
import type { CompiledRules, CompileOptions } from './compile.ts'
import { exclusionKey } from './exclusions.ts'
import { reportActions, type RuleInfo } from './report.ts'
import { pluginSwitch, profileAction, profileOfAction, profileOfPlugin, setsPluginSwitch } from './rule-set-profiles.ts'
import { unicodeCodePage, unicodeMap } from './unicode-map.ts'

/** Words in a transaction id. `body`: there is one. `partial`: it is cut off. */
export type Flag = 'body' | 'partial' | 'grpc'

export interface RuleSettings {
  readonly paranoiaLevel: number
  readonly anomalyThreshold: number
  readonly maxArguments: number
}

/** @param words flags, and keys of exclusions */
export function transactionId(settings: RuleSettings, words: readonly string[]): string {
  return `${settings.paranoiaLevel}_${settings.anomalyThreshold}_${settings.maxArguments}_${words.join('_')}_`
}

export const paranoiaLevelOf = (id: string): number => id.charCodeAt(0) - 0x30

/** The screen (`../screen/`) relies on these values. */
const directives = `SecRuleEngine On
SecRequestBodyAccess On
SecResponseBodyAccess Off
SecAuditEngine Off
SecXmlExternalEntity Off
SecTmpSaveUploadedFiles Off
SecUploadKeepFiles Off
SecRequestBodyJsonDepthLimit 512
SecArgumentsLimit 10001
SecDefaultAction "phase:1,log,pass"
SecDefaultAction "phase:2,log,pass"
`

const methods = 'GET HEAD POST OPTIONS PUT PATCH DELETE'
const listOf = (types: readonly string[]): string => types.map((type) => `|${type}|`).join(' ')
/** Only types whose bodies the engine parses: any other would carry content past the rules. */
const contentTypes = listOf([
  'application/x-www-form-urlencoded',
  'multipart/form-data',
  'text/xml',
  ...['', 'soap+', 'atom+'].map((name) => `application/${name}xml`),
  ...[
    '',
    'merge-patch+',
    'json-patch+',
    'vnd.api+',
    'ld+',
    'hal+',
    'scim+',
    'reports+',
    'cloudevents+',
    'cloudevents-batch+',
  ].map((name) => `application/${name}json`),
])
const grpcTypes = listOf(['application/grpc', 'application/grpc+proto', 'application/grpc+json'])

/** With the ids that ModSecurity's recommended configuration has for the same checks. */
const checks = [
  { id: 200_007, test: '&ARGS "@gt %{tx.haechi_max_arguments}"', message: 'More arguments than maxArguments' },
  { id: 200_002, test: 'REQBODY_ERROR "!@eq 0"', message: 'The request body cannot be parsed' },
  { id: 200_003, test: 'MULTIPART_STRICT_ERROR "!@eq 0"', message: 'The multipart body is malformed' },
  {
    id: 200_004,
    test: 'MULTIPART_UNMATCHED_BOUNDARY "@eq 1"',
    message: 'The multipart body has an unmatched boundary',
  },
  // Haechi's own. The proxy removes what Connection names, so the member could parse the body in another way.
  { id: 200_100, test: 'REQUEST_HEADERS:Connection "@rx (?i)content-type"', message: 'Connection names Content-Type' },
  // Members disagree on which one counts.
  { id: 200_101, test: '&REQUEST_HEADERS:Content-Type "@gt 1"', message: 'More than one Content-Type' },
] as const

export const ownRuleInfo: ReadonlyMap<number, RuleInfo> = new Map(
  checks.map(({ id, message }) => [id, { message, isChain: true, isScore: false }]),
)

/** Above the ids that a rule set or an exclusion can have. */
export const firstInternalId = 1_000_000_000

/** The whole text for the library. @param exclusions lists from `actionListsOf` */
export function withOwnRules(
  compiled: CompiledRules,
  exclusions: readonly string[],
  { marker, storeData }: CompileOptions,
): string {
  const { setup, files } = compiled
  let id = firstInternalId
  const start = (): string => `id:${id++},phase:1,pass,nolog,t:none`
  const when = (word: string, actions: string): string =>
    `SecRule UNIQUE_ID "@contains _${word}_" "${start()},${actions}"\n`
  const parser = (types: string, name: string): string =>
    when('body', 'chain') +
    `SecRule REQUEST_HEADERS:Content-Type "@rx ^${types}" "t:none,t:lowercase,ctl:requestBodyProcessor=${name}"\n`
  const select = (actions: string): string => when(exclusionKey(actions), actions)
  // A plugin runs unless its switch is 0, which would open every site for one application. A profile turns it on
  // after the plugin's configuration file.
  const withSwitch = ({ path, text }: CompiledRules['files'][number]): string => {
    const name = profileOfPlugin(path)
    if (name === undefined) return text
    const set = (value: number): string => `setvar:'${pluginSwitch(name)}=${value}'`
    const off = setsPluginSwitch(compiled, name) ? '' : `SecAction "${start()},${set(0)}"\n`
    return (
      off + (exclusions.includes(profileAction(name)) ? when(exclusionKey(profileAction(name)), set(1)) : '') + text
    )
  }
  const settings = [
    // Core Rule Set 3 and 4 have different names for it.
    "setvar:'tx.paranoia_level=%{tx.1}'",
    "setvar:'tx.blocking_paranoia_level=%{tx.1}'",
    "setvar:'tx.inbound_anomaly_score_threshold=%{tx.2}'",
    "setvar:'tx.haechi_max_arguments=%{tx.3}'",
  ]
  return [
    directives,
    `SecUnicodeMapFile ${storeData(unicodeMap())} ${unicodeCodePage}\n`,
    ...exclusions.filter((actions) => profileOfAction(actions) === undefined).map(select),
    when('partial', 'ctl:ruleRemoveById=200002-200004'),
    parser('application/(?:[a-z0-9.-]+[+])?json', 'JSON'),
    parser('(?:application|text)/(?:[a-z0-9.-]+[+])?xml', 'XML'),
    // The rules would not see a body without a type, but many applications read it as a form or as JSON.
    when('body', 'chain'),
    'SecRule &REQUEST_HEADERS:Content-Type "@eq 0" "t:none,ctl:requestBodyProcessor=URLENCODED"\n',
    // Before the setup file, so that it can replace them.
    `SecAction "${start()},setvar:'tx.allowed_methods=${methods}',setvar:'tx.allowed_request_content_type=${contentTypes}'"\n`,
    setup,
    // Profiles follow the setup file, which may turn a profile off for all other requests.
    ...exclusions.filter((actions) => profileOfAction(actions) !== undefined).map(select),
    // Core Rule Set 3 does not know HTTP/3. It would refuse the version, and a POST without Content-Length (920180).
    `SecRule REQUEST_PROTOCOL "@streq HTTP/3.0" "${start()},setvar:'tx.allowed_http_versions=HTTP/3.0',ctl:ruleRemoveById=920180"\n`,
    when('grpc', `setvar:'tx.allowed_request_content_type=${grpcTypes}'`),
    `SecRule UNIQUE_ID "@rx ^([0-9]+)_([0-9]+)_([0-9]+)" "${start()},capture,${settings.join(',')}"\n`,
    ...checks.map(
      (check) =>
        `SecRule ${check.test} "id:${check.id},phase:2,deny,t:none,${reportActions(marker, check.id, true).join(',')}"\n`,
    ),
    ...files.map(withSwitch),
  ].join('')
}
