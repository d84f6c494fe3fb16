/** Uploaded rule sets: a text file or an archive. */
import { MessageError } from '../../../messages/message.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import type { FileKind } from '../../services/file-kind.ts'
import { filesInTar } from '../../services/archives/tar.ts'
import { wafMessages } from './messages/en.ts'
import { checkRuleSet } from './service/rule-set-check.ts'
import { withoutByteOrderMark } from './service/rules/source.ts'

const ruleFileName = /(^|\/)(crs-setup\.conf(\.example)?|(rules|plugins)\/[^/]+\.conf)$/

/** The policy of a Kubernetes controller needs its rule set before any listener has it. */
const policyUses = ({ discovery }: ExpandedDocument): Pick<FilterUse<'waf'>, 'settings' | 'field'>[] =>
  (discovery?.kubernetes ?? []).flatMap(({ controller }, index) => {
    const settings = controller?.policy?.waf
    return settings === undefined ? [] : { settings, field: `/discovery/kubernetes/${index}/controller/policy/waf` }
  })

export const ruleSetFile: FileKind = {
  name: 'waf-rules',
  title: 'WAF rule sets',
  description: 'a WAF rule set, which only administrators may upload',
  expected: wafMessages.ruleSet(),
  forbidden: wafMessages.ruleSetForbidden(),
  /** The upload stays as it is, except that text with a byte order mark becomes UTF-8 without one. */
  async unpack({ upload, plain, isTar }) {
    if (isTar) return (await filesInTar(plain, ruleFileName)).length > 0 ? upload : undefined
    const text = withoutByteOrderMark(plain)
    // A damaged database has NUL bytes from its first nodes on, and the text of rules has none.
    if (text.subarray(0, 512).includes(0)) return undefined
    return text === plain ? upload : text
  },
  async inspect(bytes, fileName) {
    const problem = await checkRuleSet(bytes, fileName)
    if (problem !== undefined) throw new MessageError(problem)
    return { contents: ['waf-rules'], databaseType: '', builtEpochMs: 0 }
  },
  references: (document) =>
    [...usesOf(document, 'waf'), ...policyUses(document)].flatMap(({ settings: { ruleSet: name }, field }) =>
      name === undefined ? [] : { field: `${field}/ruleSet`, name, needs: 'waf-rules', lacks: wafMessages.noRuleSet },
    ),
}
