/** The exclusions that one kind of request needs in order to pass. */
import { asFiles, higherLimit } from '../body-exclusion.ts'
import { anyDavItem, isDavItem, isDavMethod } from '../dav.ts'
import type { RequestShape } from '../filter/protocol.ts'
import { scopeOf } from '../generalize.ts'
import type { WafExclusion } from '../schema.ts'
import {
  hasFile,
  isAmbient,
  isGitRepository,
  isLargeForm,
  isRead,
  needsBodyExclusion,
  originalFields,
  restrictedFileRules,
  sessionRules,
  type Field,
} from './matches.ts'

/** Warnings and notices in versions 3 and 4: one of them stays below the default threshold. */
export const minorRules: ReadonlySet<number> = new Set(
  [100, 180, 190, 210, 220, 230, 240, 250, 260, 300, 310, 311, 320, 330, 350, 660].map((n) => 920_000 + n),
)
/** The body has no type. This is a notice in version 3. Version 4 makes it critical, and also matches 920640. */
const missingType = 920_340
/** Chains that read a header, but report another variable or cannot skip one. */
const chains = new Set([920_170, 920_171, 920_180, 920_340, 920_420, 920_450, 920_480, 920_640, 200_100, 200_101])
/** What the profiles allow besides uploads. */
const profileRules = {
  git: [920_300, ...restrictedFileRules],
  registry: [920_300, 920_420, 920_440],
  s3: [920_220, 920_300, 920_420, 920_440, 920_450, 920_480, 920_500, ...restrictedFileRules],
}

/** The profile of the protocol that the request belongs to. */
export function profileOf(shape: RequestShape): 'git' | 'registry' | 's3' | undefined {
  const { path, contentType, isS3 } = shape
  if (/\/git-(?:upload|receive)-pack$/.test(path) && contentType.startsWith('application/x-git-')) return 'git'
  if (path.includes('/info/lfs/') || (path.endsWith('/info/refs') && isGitRepository(shape))) return 'git'
  if (/^\/v2\/.+\/(?:blobs\/uploads|manifests)\//.test(path)) return 'registry'
  return isS3 ? 's3' : undefined
}

/** @returns undefined if no exclusion can be narrow enough */
export function needsOf(shape: RequestShape): WafExclusion[] | undefined {
  if (!shape.isPathUsable || (hasFile(shape) && isRead(shape))) return undefined
  const profile = profileOf(shape)
  const matches = originalFields(shape).flatMap((field) => field.rules.map((rule) => ({ field, rule })))
  const isTypeCritical = matches.some(({ rule }) => rule === 920_640)
  const major = matches.filter(({ rule }) => (rule === missingType ? isTypeCritical : !minorRules.has(rule)))
  const isMinorHarmless = matches.length - major.length === 1 && (major.length > 0 || needsBodyExclusion(shape))
  const needs = (isMinorHarmless ? major : matches).map(({ field, rule }): WafExclusion => {
    if (profile !== undefined && profileRules[profile].includes(rule)) return { profile }
    // Any other body of a type that is not allowed counts as a file.
    if (rule === 920_420 && (shape.body === 'inspected' || isLargeForm(shape))) return { profile: 'rest' }
    const need = (field.nameRules?.includes(rule) ? needOfName : needOf)(field, rule, shape.path)
    // The path of such a request can stand for those of all users.
    return isDavMethod(shape.method) && !isAmbient(field) ? { ...need, method: shape.method } : need
  })
  if (needsBodyExclusion(shape)) {
    const need = needOfBody(shape, profile)
    if (need === undefined) return undefined
    needs.push(need)
  }
  return needs.length === 0 || needs.some(isTooBroad) ? undefined : needs
}

function needOfBody(shape: RequestShape, profile: string | undefined): WafExclusion | undefined {
  if (isLargeForm(shape)) return higherLimit(shape, shape.path)
  const { method, contentType, path, hasCredentials } = shape
  if (profile === undefined && hasCredentials && isDavItem(shape) && path !== '/')
    return { files: true, method, contentType, ...scopeOf(anyDavItem(path)) }
  return profile === undefined ? asFiles(shape, path) : { profile }
}

function needOf(field: Field, rule: number, path: string): WafExclusion {
  const { target } = field
  if (sessionRules.includes(rule)) return { rule, ...scopeOf(path) }
  if (isAmbient(field)) return { freeText: target }
  if (target.startsWith('arg:')) return { freeText: target, ...scopeOf(path) }
  const canSkip = /^(?:arg|header|cookie)[^*]*$/.test(target) && !chains.has(rule)
  return { rule, ...(canSkip && { target }), ...scopeOf(path) }
}

/** `freeText` hides only a value, and `target` takes no `*`. */
function needOfName(field: Field, rule: number, path: string): WafExclusion {
  const target = field.target.includes('*') ? field.target.split(':', 1)[0]! : field.target
  return { rule, target, ...(!isAmbient(field) && scopeOf(path)) }
}

/** Without one of these, a client can send a body that the rules do not read. */
const parserRules = new Set([920_420, 200_002, 200_003, 200_004, 200_100, 200_101, 200_102])

/** These paths cover the whole site. */
const isTooBroad = ({ path, pathPattern, rule = 0, target = '' }: WafExclusion): boolean =>
  (path === '/' || pathPattern === '/*') && (parserRules.has(rule) || (rule > 921_000 && !target.includes(':')))
