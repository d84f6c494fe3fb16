/** The finding for Core Rule Set 3, and the newer release that a build may bring. */
import { finding, type Finding } from '../../../observe/findings/finding.ts'
import { wafMessages } from '../messages/en.ts'
import { bundledRuleSet } from '../values.ts'
import { atStartup } from '../../../base/disk/startup.ts'

/** Read once, because findings are collected every second. */
const detail = atStartup((fs) => fs.existsSync(bundledRuleSet))
  ? wafMessages.bundled({ path: bundledRuleSet })
  : undefined

/** One finding, however many rule sets are old. @param versions as the rule sets in use state them */
export function outdatedRules(versions: readonly string[]): Finding[] {
  const isOld = versions.some((version) => version.startsWith('OWASP_CRS/3.'))
  return isOld ? [finding('info', 'waf-rules-outdated', '', { detail })] : []
}
