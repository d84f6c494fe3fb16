/** YAML and unified diffs of documents. A large document or change takes most of a second, so a thread writes it. */
import { MessageError } from '../../../messages/message.ts'
import { objectLists, planOf, withoutShared, type Plan } from '../../config/change/plan.ts'
import { canonicalText, partText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { toFullYaml, typedYamlSteps } from '../../config/yaml/yaml.ts'
import { documentWorker, readApart, type DocumentWork } from './document.ts'
import { inSlices, inTurn } from '../../base/slices/slices.ts'

/** Characters of canonical text up to which the main thread does the work. */
const inlineLength = 256 * 1024

/** `toFullYaml`. Rejects (429) when too many large documents are waiting. */
export async function renderYaml(document: ConfigurationDocument): Promise<string> {
  const text = canonicalText(document)
  return text.length <= inlineLength ? toFullYaml(document) : inThread({ type: 'yaml', text })
}

/** `planOf`. Rejects as `renderYaml` does. */
export async function renderPlan(...[before, after, fromName, toName]: Parameters<typeof planOf>): Promise<Plan> {
  if (!differLittle(before, after))
    return inThread({ type: 'plan', base: canonicalText(before), text: canonicalText(after), fromName, toName })
  // This caches the text of each part.
  await inSlices(typedYamlSteps(before))
  return inTurn(() => planOf(before, after, fromName, toName))
}

/** Whether the documents share all but a little, in parts that are each quick to write. */
function differLittle(a: ConfigurationDocument, b: ConfigurationDocument): boolean {
  const isSmall = (part: object): boolean => Object.isFrozen(part) && partText(part).length <= inlineLength
  const isShareable = objectLists.every((list) => (a[list] ?? []).every(isSmall))
  const rests = isShareable ? [withoutShared(a, b), withoutShared(b, a)] : [a, b]
  return rests.reduce((sum, rest) => sum + canonicalText(rest).length, 0) <= inlineLength
}

async function inThread<Result>(work: DocumentWork): Promise<Result> {
  const result = await readApart<Result | Error>(documentWorker, work, (_text, message) => new MessageError(message))
  if (result instanceof Error) throw result
  return result
}
