/** The built-in profiles, as data: kinds of requests, and what each is allowed. docs/reference/waf.md lists them. */

/** An allowance applies to a request that meets all of its conditions. */
export interface Allowance {
  readonly method?: RegExp
  /** A pattern for the canonical form of the path. */
  readonly path?: RegExp
  readonly query?: RegExp
  /** A pattern for the Content-Type. A missing header is tested as empty text. */
  readonly type?: RegExp
  readonly needsEmptyBody?: true
  /** The body is not inspected. */
  readonly isFile?: true
  /** A body that starts like a JSON object or array is inspected as JSON, whatever its type. */
  readonly readsJson?: true
  /** SecLang actions for the library. */
  readonly actions?: readonly string[]
  readonly freeText?: readonly string[]
}

/** Ids in Core Rule Set 3 and 4. */
const rules = {
  method: [911_100],
  contentType: [920_420],
  missingType: [920_340, 920_341, 920_640],
  charset: [920_480],
  fileSize: [920_400],
  bodySyntax: [200_002, 200_003, 200_004],
  extension: [920_440, 920_500],
  restrictedFile: [930_130, 930_140],
  percentSign: [920_220, 920_221],
  missingAccept: [920_300],
}

const without = (...names: (keyof typeof rules)[]): string[] =>
  names.flatMap((name) => rules[name].map((id) => `ctl:ruleRemoveById=${id}`))

const anyType = [
  ...without('contentType', 'missingType', 'charset', 'fileSize', 'bodySyntax'),
  ...['content-encoding', 'content-range'].map(
    (name) => `ctl:ruleRemoveTargetById=920450;REQUEST_HEADERS_NAMES:${name}`,
  ),
]
const file = { isFile: true, actions: anyType } as const
const restMethods = { method: /^(?:PUT|PATCH|DELETE)$/, actions: without('method') }

/** The allowances of `files: true`. The path of a PUT is the name of its file. */
export const fileAllowances: readonly Allowance[] = [
  { method: /^(?!GET$|HEAD$)/, ...file },
  { method: /^PUT$/, actions: without('extension') },
]

/** A repository's path. It has no dot segment, no work tree's `.git`, and no script that would take PATH_INFO. */
const repository = String.raw`(?:/(?!\.{1,2}/|\.git/|[^/]*\.(?:php\d?|jsp|aspx?)/)(?:[\w.~@+-]|%20|%[89A-F][\dA-F])+)+`
const gitPath = (end: string): RegExp => new RegExp(`^${repository}/(?:${end})$`, 'i')
const imagePath = (end: string): RegExp => new RegExp(`^/v2${repository}/(?:${end})$`)
const packs = 'git-(?:upload-pack|receive-pack|upload-archive)'
const lfsObject = String.raw`(?:info/lfs|gitlab-lfs)/objects/[\da-f]{64}(?:/[\w=-]+)?`
const lfsApi = String.raw`info/lfs/(?:objects/batch|(?:objects/)?verify|locks(?:/verify|/[\w-]+/unlock)?)`
const blobUpload = String.raw`blobs/uploads(?:/[\w=-]*)?`
const manifest = String.raw`manifests/\w[\w.:-]*`

const git: Allowance[] = [
  { path: gitPath(`info/refs|${packs}|${lfsObject}|${lfsApi}`), actions: without('restrictedFile', 'missingAccept') },
  { method: /^POST$/, path: gitPath(packs), type: new RegExp(`^application/x-${packs}-request$`), ...file },
  { method: /^PUT$/, path: gitPath(lfsObject), isFile: true, actions: [...anyType, ...without('method')] },
  { path: gitPath(lfsApi), type: /^application\/vnd\.git-lfs\+json(?:;|$)/, actions: without('contentType') },
]

const registry: Allowance[] = [
  { path: /^\/v2\//, actions: without('missingAccept') },
  { path: imagePath(String.raw`${blobUpload}|${manifest}|blobs/\w+:\w+`), ...restMethods },
  { path: imagePath(blobUpload), freeText: ['arg:_state'] },
  {
    method: /^(?:POST|PUT|PATCH)$/,
    path: imagePath(blobUpload),
    type: /^(?:application\/(?:octet-stream|vnd\.[\w.+-]+))?$/,
    ...file,
  },
  { path: imagePath(manifest), actions: without('extension') },
  { path: imagePath(manifest), type: /^application\/vnd\.[a-z\d.-]+\+json(?:;|$)/, actions: without('contentType') },
]

const s3: Allowance[] = [
  restMethods,
  // A key can look like any file name.
  {
    actions: [
      ...without('extension', 'restrictedFile', 'percentSign', 'missingAccept'),
      'ctl:ruleRemoveTargetByTag=attack-injection-php;REQUEST_FILENAME',
      ...['prefix', 'marker', 'key-marker', 'start-after'].map(
        (name) => `ctl:ruleRemoveTargetById=930120;ARGS:${name}`,
      ),
    ],
    freeText: ['arg:uploadId', 'arg:upload-id-marker', 'arg:continuation-token', 'arg:X-Amz-Security-Token'],
  },
  { method: /^PUT$/, ...file },
  // The start of a multipart upload has the headers of its object, and some clients send a type with every request.
  { needsEmptyBody: true, actions: anyType },
  // Lists of up to 10,000 parts or 1,000 keys.
  {
    method: /^POST$/,
    query: /(?:^|&)(?:uploadId=|delete=?(?:&|$))/,
    type: /^(?:(?:(?:application|text)\/xml|(?:application|binary)\/octet-stream|text\/plain)(?:; ?charset=utf-8)?)?$/i,
    ...file,
  },
]

const rest: Allowance[] = [
  restMethods,
  // The engine parses these. A type that starts like another one could be read in two ways.
  { type: /^application\/(?!x-www|json|xml)[a-z\d.-]+\+(?:json|xml)(?:;|$)/i, actions: without('contentType') },
  // Browsers give this type to a string that a script sends without one.
  { type: /^text\/plain(?:; ?charset=utf-8)?$/i, readsJson: true },
]

/**
 * Every profile of the rule set gets these actions. It exempts fields, but some rules find their text in the raw body.
 * These rules also read each name and value of a parsed body, so the other fields keep them.
 */
export const rawCopyAllowance: Allowance = {
  type: /^application\/(?:x-www-form-urlencoded|json)(?:; ?charset=utf-8)?$/i,
  actions: [921_110, ...[100, 110, 120, 130, 200, 210, 240, 250, 260, 300].map((id) => 944_000 + id)].map(
    (id) => `ctl:ruleRemoveTargetById=${id};REQUEST_BODY`,
  ),
}

export const builtInProfiles: ReadonlyMap<string, readonly Allowance[]> = new Map(
  Object.entries({ git, registry, s3, rest }),
)

/** The profiles of Core Rule Set 3. */
export const installedProfiles: readonly string[] = [
  'cpanel',
  'dokuwiki',
  'drupal',
  'nextcloud',
  'wordpress',
  'xenforo',
]

/** The profiles that need no uploaded rule set. */
export const standardProfiles: readonly string[] = [...builtInProfiles.keys(), ...installedProfiles]
