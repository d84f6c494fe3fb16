/** Constants of the WAF settings. */

// These texts end up in generated rules, so they have no character with a meaning in SecLang.
export const wafTagPattern = '^[A-Za-z0-9_./-]+$'
export const wafTargetPattern = '^(arg|header|cookie)(:[A-Za-z0-9_.:$\\[\\]-]{1,128})?$'
export const wafProfilePattern = '^[a-z][a-z0-9-]*$'
export const wafFieldPattern = '^(arg|header|cookie):[A-Za-z0-9_.:$*\\[\\]-]{1,128}$'
/** A media type without parameters, all subtypes of one, or no Content-Type. */
export const wafContentTypePattern = '^(none|[a-z]+/(\\*|[a-z0-9][a-z0-9.+_-]*))$'

/** The range of `maxInspectedBytes`. */
export const inspectedBytesRange = { minimum: 1024, maximum: 16 * 1024 * 1024 } as const

/** An exclusion has exactly one of these. */
export const wafExclusionKinds = ['rule', 'tag', 'profile', 'freeText', 'files', 'maxInspectedBytes'] as const

/** As the `hosts` of a route, without wildcards. */
export const wafHostPattern = '^([A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?|\\[[0-9a-f]*:[0-9a-f:]+\\])$'

/** Of `wafEngine`, also for a document without it. */
export const wafEngineDefaults = { processes: 2, maxQueuedRequests: 1024, maxQueuedBytes: 32 * 1024 * 1024 } as const

/** Where a build puts a Core Rule Set archive. No engine reads it: it takes effect only as an upload. */
export const bundledRuleSet = '/usr/lib/haechi/crs4.tar.gz'
