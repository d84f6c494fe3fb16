/**
 * Compares the screen with the library on texts from a rule set's own patterns, and on everyday texts. A text that the
 * screen refers is edited until it passes, so that many of the passed requests are one edit away from a match.
 */
import type { Transaction } from '../../../../node/features/waf/service/library/library.ts'
import { parsePattern } from '../../../../node/features/waf/service/screen/pattern.ts'
import { readProgram } from '../../../../node/features/waf/service/screen/program.ts'
import { everydayTexts } from '../everyday-texts.ts'
import { argumentPositions, describe, Inputs, positions, requestOf, seed, utf8 } from './inputs.ts'
import type { Pair } from './pair.ts'

const maxEdits = 4

export interface Comparison {
  /** By the screen, and then inspected by the library. */
  passed: number
  nearMisses: number
  /** Those for which the screen has referred a request. */
  readonly rules: Set<number>
  /** The first one ends the run. */
  disagreement?: string
}

function textSources({ rules }: Pair, inputs: Inputs): (() => string)[] {
  const chains = readProgram(rules.text).phases.flatMap((phase) => phase.chains)
  const reporting = chains.filter(([first]) => first!.actions.some(({ name }) => name === 'msg'))
  const ofRules = reporting.flatMap((chain) => {
    const parts = chain.flatMap(({ operator }): (() => string)[] => {
      const { name = '', argument = '' } = operator ?? {}
      const pattern = name === 'rx' ? parsePattern(argument) : undefined
      if (pattern !== undefined) return [() => inputs.textFor(pattern)]
      const phrases = rules.dataFiles.get(argument)?.split('\n') ?? argument.split(' ')
      return /^(?:pm|contains|endswith)/.test(name) ? [() => inputs.pick(phrases)] : []
    })
    return parts.length === 0 ? [] : [() => parts.map((part) => part()).join('')]
  })
  const listed = [...rules.text.matchAll(/tx\.restricted_\w+=([^']+)/g)].flatMap((match) => match[1]!.split(/[ /]+/))
  const texts = Object.values(everydayTexts).flat().map(utf8)
  const others = [
    () => inputs.mutated(inputs.pick(texts)),
    () => `${inputs.pick(texts)} ${inputs.pick(ofRules)()}`,
    () => inputs.pick(listed),
    () => inputs.noise(),
  ]
  return [...ofRules, ...others.flatMap((source) => Array.from({ length: 10 }, () => source))]
}

/** @param tune changes each request before both get it */
export function compare(
  pair: Pair,
  paranoiaLevel: number,
  requests: number,
  tune = (request: Transaction, _inputs: Inputs): Transaction => request,
): Comparison {
  const inputs = new Inputs(seed * 10 + paranoiaLevel)
  const sources = textSources(pair, inputs)
  const result: Comparison = { passed: 0, nearMisses: 0, rules: new Set() }
  for (let sent = 0; sent < requests;) {
    const [position, encode] = [inputs.pick(inputs.pick([argumentPositions, positions])), inputs.encoding()]
    let text = inputs.pick(sources)()
    for (let edits = 0; edits <= maxEdits && sent++ < requests; edits++, text = inputs.mutated(text)) {
      const request = tune(requestOf(position(encode(text)), paranoiaLevel), inputs)
      // From the third time on, results come from the cache.
      const referral = pair.screen.check(request) && pair.screen.check(request) && pair.screen.check(request)
      if (referral?.rule === 0) break
      if (referral !== undefined) {
        result.rules.add(referral.rule)
        continue
      }
      const matched = pair.matchedRules(request)
      if (matched.length > 0) return { ...result, disagreement: `rules ${matched.join(', ')}; ${describe(request)}` }
      result.passed++
      if (edits > 0) result.nearMisses++
      break
    }
  }
  return result
}
