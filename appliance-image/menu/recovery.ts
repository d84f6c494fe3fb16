/** The texts and the confirmation form of the menu's recovery page. Pure. */
import type { RecoveryAdvice } from '../agent/recovery.ts'
import { type Form, formOf } from './form.ts'
import type { Words } from './words/en.ts'

/** Whether the next step is one for this machine. */
export const runsHere = ({ next, node }: RecoveryAdvice): boolean =>
  node !== '' && next?.on === node && (next.confirm.length > 0 || next.argv[0] === 'start')

/** The paragraphs of the report. The details come from `haechi recover`, in English. */
export function adviceTexts(advice: RecoveryAdvice, words: Words['recovery']): string[] {
  const { situation, summary, saved, lost, next, histories = [] } = advice
  const isElsewhere = next !== null && next.on !== '' && next.on !== advice.node && situation !== 'must-join'
  return [
    [words.situations[situation], ...(isElsewhere ? [words.elsewhere(next.on)] : [])].join(' '),
    summary,
    ...histories.map(({ members, revisions }) => {
      const last = revisions.slice(0, 3).map(({ revision, atEpochMs, author }) => {
        return `#${revision} ${new Date(atEpochMs).toISOString().slice(0, 16).replace('T', ' ')} ${author}`
      })
      return `${members.join(', ')}: ${last.join('; ') || '?'}`
    }),
    ...(lost === '' ? [] : [`${words.saved}: ${saved}`, `${words.lost}: ${lost}`]),
  ]
}

/** The warnings above the form. */
export function riskTexts({ next, node, lost }: RecoveryAdvice, words: Words['recovery']): string[] {
  const others = next?.stop.filter((name) => name !== node) ?? []
  return [...(others.length > 0 ? [words.powerOff(others.join(', '))] : []), ...(lost === '' ? [] : [words.loss])]
}

export function recoveryForm({ next, histories }: RecoveryAdvice): Form {
  const choices = histories?.map(({ members }) => members[0]!)
  const keep = choices === undefined ? [] : [{ name: 'keep', value: next!.argv[2]!, choices }]
  return formOf([...keep, { name: 'machineName', value: '' }])
}
