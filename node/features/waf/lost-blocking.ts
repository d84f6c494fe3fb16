/** Finds the replacement of a rule set that would end its blocking. Editing or removing some rules is tuning. */
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { filesInTar } from '../../services/archives/tar.ts'
import { blockingRule, generalTags } from './inspection.ts'
import { wafMessages } from './messages/en.ts'
import { logicalLines } from './service/rules/syntax.ts'
import type { Revision } from '../../config/revision/revision.ts'

interface Blocking {
  /** The Core Rule Set blocks by its anomaly score. */
  readonly byScore: boolean
  /** A rule of the administrator blocks. */
  readonly byOwnRule: boolean
}

export async function lostBlocking(
  { expanded, effective }: Revision,
  name: string,
  before: Buffer,
  after: Buffer,
): Promise<Hazard[]> {
  const blocks = ({ settings }: { settings: { ruleSet?: string; mode?: string } }): boolean =>
    settings.ruleSet === name && settings.mode === 'block'
  const use = usesOf(effective, 'waf').some(blocks) && usesOf(expanded, 'waf').find(blocks)
  if (!use) return []
  const [was, now] = [await blockingOf(before), await blockingOf(after)]
  const messages = [
    ...(was.byScore && !now.byScore ? [wafMessages.scoringLost({ name, id: String(blockingRule) })] : []),
    ...(was.byOwnRule && !now.byOwnRule ? [wafMessages.ownRulesLost({ name })] : []),
  ]
  const field = `${use.field}/ruleSet`
  return messages.map((message) => ({ kind: 'guard-removed', object: name, field, isHard: true, message }))
}

/** An engine has loaded the upload, so it is valid. A text file runs together with the installed Core Rule Set. */
async function blockingOf(upload: Buffer): Promise<Blocking> {
  const plain = upload[0] === 0x1f && upload[1] === 0x8b ? await promisify(gunzip)(upload) : upload
  const isArchive = plain.includes(0)
  const loaded = /(^|\/)(crs-setup\.conf(\.example)?|rules\/[^/]+\.conf|plugins\/[^/]+-(config|before|after)\.conf)$/
  return inSlices(scan(isArchive ? await filesInTar(plain, loaded) : [plain], !isArchive))
}

function* scan(files: readonly Buffer[], hasBlockingRule: boolean): Steps<Blocking> {
  let isRemoved = false
  let byOwnRule = false
  for (const file of files)
    for (const { text } of logicalLines(file.toString('latin1'))) {
      const [directive = '', ...words] = text.split(/[\s"']+/, 200)
      if (/^SecRuleRemoveByTag$/i.test(directive)) isRemoved ||= generalTags.has(words[0])
      if (/^SecRuleRemoveById$/i.test(directive)) isRemoved ||= words.some(includesBlockingRule)
      const id = Number(/[",\s]id:'?(\d+)/.exec(text)?.[1] ?? 0)
      hasBlockingRule ||= id === blockingRule
      // The Core Rule Set reserves the ids from 900000 to 999999.
      if (id > 0 && Math.floor(id / 100_000) !== 9) byOwnRule ||= /[",\s](deny|drop|block)\s*[",]/.test(text)
      yield
    }
  return { byScore: hasBlockingRule && !isRemoved, byOwnRule }
}

function includesBlockingRule(range: string): boolean {
  const [first = NaN, last = first] = range.split('-').map(Number)
  return first <= blockingRule && blockingRule <= last
}
