/** Sorts the matches of a request by what they say: about its format, or about its text. Ids are the Core Rule Set's. */
import { isForm } from '../body-exclusion.ts'
import type { RequestShape } from '../filter/protocol.ts'

export type Field = RequestShape['fields'][number]

/** The type of the body is not allowed, or the body cannot be parsed. */
const unreadableBody = [920_420, 200_002]
const bodyFormat = new Set([
  ...unreadableBody,
  920_240,
  920_340,
  920_341,
  920_450,
  920_480,
  920_640,
  200_003,
  200_004,
  200_007,
])
/** A type that the engine parses and the `rest` profile allows. git and registries have their own profiles. */
const apiType = /^application\/(?!x-www|json|xml|vnd\.(?:git-lfs|docker|oci))[a-z\d.-]+\+(?:json|xml)$/
const bodyPart = /^(?:arg|ARGS|REQUEST_BODY|XML|FILES|MULTIPART)/

export const isRead = ({ method }: RequestShape): boolean => method === 'GET' || method === 'HEAD'

export const familyOf = (rule: number): number => Math.floor(rule / 1000)

/** Whether a rule looks for injected text or for a sensitive file. Uploaded rules count too. */
const isAttackRule = (rule: number): boolean =>
  ![200, 911, 920, 922].includes(familyOf(rule)) || [920_270, 920_440, 920_500, 920_540].includes(rule)

/** These rules match a session id in a parameter if the Referer is foreign or absent. Its text is not the cause. */
export const sessionRules: readonly number[] = [943_110, 943_120]

/** Whether a browser sends the field with every request, whatever the path. */
export const isAmbient = ({ target, rules }: Field): boolean =>
  target.startsWith('cookie:') || (target === 'header:referer' && !rules.some((rule) => sessionRules.includes(rule)))

/** Whether the body only needs a higher limit. The matches in its start are real. */
export const isLargeForm = (shape: RequestShape): boolean => shape.body === 'oversized' && !shape.isS3 && isForm(shape)

/** Whether the rules cannot read the body, so that their matches in it mean nothing. */
function isFile(shape: RequestShape): boolean {
  const { body, contentType, method, isS3, fields } = shape
  if (body !== 'inspected' && !isLargeForm(shape)) return body === 'oversized'
  if (contentType === '' && (isS3 || method === 'PUT' || method === 'PATCH')) return true
  if (isS3 && method === 'PUT') return true
  const causes = apiType.test(contentType) ? [200_002] : unreadableBody
  return fields.some(({ rules }) => rules.some((rule) => causes.includes(rule)))
}

/** Removes the matches in a file, whose "field names" are parts of its content. */
export function withoutFileMatches(shape: RequestShape): RequestShape {
  if (!isFile(shape)) return shape
  const isFileName = (rule: number): boolean => shape.method === 'PUT' && (rule === 920_440 || rule === 920_500)
  const fields = shape.fields
    .filter(({ target, isInQuery }) => isInQuery || !bodyPart.test(target))
    .map((field) => ({ ...field, rules: field.rules.filter((rule) => !bodyFormat.has(rule) && !isFileName(rule)) }))
    .filter(({ rules }) => rules.length > 0)
  const { bodyBytes: _anySize, ...file } = shape
  return { ...file, body: 'unreadable', fields }
}

export const needsBodyExclusion = ({ body }: RequestShape): boolean => body === 'oversized' || body === 'unreadable'

export const hasFile = (shape: RequestShape): boolean => needsBodyExclusion(shape) && !isLargeForm(shape)

/** The matches without those in the raw copies of a matching argument. */
export function originalFields({ fields }: RequestShape): Field[] {
  const named = fields.filter(({ target }) => target.startsWith('arg:'))
  const isCopy = (target: string, rule: number): boolean => {
    if (target === 'REQUEST_BODY') return named.some(({ isInQuery }) => !isInQuery)
    if (/^(?:REQUEST_URI|REQUEST_LINE|QUERY_STRING)/.test(target)) return named.some(({ isInQuery }) => isInQuery)
    // A chain reports the variable of its last condition.
    return (
      /^(?:TX|MATCHED_VAR)/.test(target) && familyOf(rule) > 930 && !sessionRules.includes(rule) && named.length > 0
    )
  }
  return fields
    .map((field) => ({ ...field, rules: field.rules.filter((rule) => !isCopy(field.target, rule)) }))
    .filter(({ rules }) => rules.length > 0)
}

export const restrictedFileRules: readonly number[] = [930_130, 930_140]

/** Whether git asks for a repository such as `app.git`. Version 4 takes that name for a work tree's `.git`. */
export const isGitRepository = ({ path }: RequestShape): boolean =>
  !path.includes('/.') && /\.git\/(?:info\/refs$|info\/lfs\/|git-(?:upload|receive)-pack$)/.test(path)

export function attackedFields(shape: RequestShape): Field[] {
  const isAttack = (rule: number): boolean => isAttackRule(rule) && !(rule === 930_130 && isGitRepository(shape))
  return originalFields(shape).filter(({ rules }) => rules.some(isAttack))
}
