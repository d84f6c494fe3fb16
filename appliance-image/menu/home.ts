/** The home page: labelled rows about the machine and the cluster, then problems and what to do. Pure. */
import { isCondition } from '../../node/observe/conditions.ts'
import { printable, textWidth } from '../../node/cli/core/terminal.ts'
import { fitted, type Line, plainText, span, type Span, wrapped } from './canvas.ts'
import type { CardFacts } from '../agent/card-facts.ts'
import {
  isCarrier,
  type Alarm,
  consoleUrls,
  type Facts,
  hasLostAddress,
  needsName,
  heldHere,
  type Member,
  type Vip,
} from './facts.ts'
import type { Words } from './words/en.ts'
import { ko, koreanAlarm } from './words/ko.ts'

type Text = string | Span
/** The line limit of each section. The details page shows the rest. */
interface Limits {
  readonly cards: number
  readonly vips: number
  readonly members: number
}
export const everything: Limits = { cards: Infinity, vips: Infinity, members: Infinity }
const few: Limits = { cards: 3, vips: 4, members: 2 }

/** The lines that fit on the screen. Problems take priority over normal status. */
export function homeLines(
  facts: Facts,
  words: Words,
  columns: number,
  rows: number,
  nowEpochMs: number,
): readonly Line[] {
  for (const limits of [{ cards: 8, vips: 12, members: 6 }, few, { cards: 2, vips: 2, members: 1 }]) {
    const lines = [...factLines(facts, words, columns, limits), '', ...troubleLines(facts, words, columns, nowEpochMs)]
    if (lines.length > rows) continue
    const notices = seedNoticeLines(facts, words, columns)
    if (lines.length + notices.length <= rows) return [...lines, ...notices]
    if (lines.length < rows) return [...lines, [span('warning', words.seedNoticeCount(facts.seedNotices.length))]]
  }
  const top = factLines(facts, words, columns, { cards: 1, vips: 1, members: 1 })
  return [...top, '', ...troubleLines(facts, words, columns, nowEpochMs).slice(0, Math.max(0, rows - top.length - 1))]
}

export function factLines(facts: Facts, words: Words, columns: number, limits: Limits): readonly Line[] {
  const { labels } = words
  const indent = Math.max(...Object.values(labels).map(textWidth)) + 2
  const part = (label: string, values: readonly (readonly Text[])[], most = Infinity): Line[] => {
    const shown =
      values.length <= most ? values : [...values.slice(0, most - 1), [words.more(values.length - most + 1)]]
    return shown.map((value, at) => [fitted(at === 0 ? label : '', indent), ...value])
  }
  const { node } = facts
  const lines = [
    ...part(labels.state, [stateText(facts, words)]),
    ...part(labels.console, consoleText(facts, words), limits.cards + 1),
    ...part(labels.addresses, cardTexts(facts, words), limits.cards),
  ]
  if (node.state !== 'up') return lines
  const members = rowsOf(
    node.members.map((member) => memberText(member, words)),
    columns - indent,
  )
  return [
    ...lines,
    ...part(
      labels.vips,
      node.vips.length === 0
        ? [[words.none]]
        : [...node.vips].sort((a, b) => a.holders.length - b.holders.length).map((vip) => vipText(vip, node.id, words)),
      limits.vips,
    ),
    ...part(labels.cluster, members, limits.members),
  ]
}

function stateText(facts: Facts, words: Words): readonly Text[] {
  const { node } = facts
  const held = heldHere(facts).length
  switch (node.state) {
    case 'joining':
      return [span('warning', words.state.joining)]
    case 'silent':
      return [node.isStarting === true ? span('warning', words.state.starting) : span('bad', words.state.silent)]
    case 'witness':
      return [node.isRunning ? span('good', words.state.witness) : span('bad', words.state.witnessStopped)]
    case 'up':
      return [span('good', node.vips.length === 0 ? words.state.noVips : words.state.up(held))]
  }
}

function consoleText(facts: Facts, words: Words): readonly (readonly Text[])[] {
  if (facts.node.state === 'witness') return [[words.noConsole]]
  if (facts.node.state === 'joining') return [[words.consoleLater]]
  const urls = consoleUrls(facts)
  if (urls.length === 0) return [[span('warning', words.noAddress)]]
  const { firstPassword } = facts
  const [first = ''] = urls
  if (firstPassword === null) return [[span('strong', first)]]
  return [[span('strong', first)], [words.signInAs(firstPassword.user), span('strong', firstPassword.password)]]
}

/** The addresses of an interface, or why it has none. */
export function addressText(card: CardFacts, all: readonly CardFacts[], words: Words): string {
  if (card.addresses.length > 0) return card.addresses.join(' ')
  if (card.bond !== undefined) return words.links.portOf(card.bond)
  return isCarrier(card, all) ? words.links.carriesVlans : words.noAddress
}

function cardTexts({ cards }: Facts, words: Words): readonly (readonly Text[])[] {
  if (cards.length === 0) return [[span('bad', words.noCard)]]
  const width = Math.max(...cards.map(({ name }) => textWidth(words.card(name)))) + 2
  // Where there is room for a few only, the addresses and the ports without a link matter most.
  const rank = (card: CardFacts): number =>
    card.addresses.length > 0 ? 0 : card.hasLink && isCarrier(card, cards) ? 2 : 1
  return cards
    .toSorted((a, b) => rank(a) - rank(b))
    .map((card) => {
      const { name, hasLink, addresses } = card
      const text = addressText(card, cards, words)
      return [
        fitted(words.card(name), width),
        ...(hasLink ? [text] : [span('warning', words.noLink), ...(addresses.length === 0 ? [] : [` (${text})`])]),
      ]
    })
}

function vipText({ name, address, holders, error }: Vip, self: string, words: Words): readonly Text[] {
  const who = holders.map((id) => (id === self ? words.here : id)).join(', ')
  return [
    `${address}  ${name}: `,
    holders.length === 0 ? span('bad', words.nobody) : holders.includes(self) ? span('good', who) : who,
    ...(error === '' ? [] : [` (${printable(error)})`]),
  ]
}

function memberText({ id, role, reachable, leader }: Member, words: Words): readonly Text[] {
  const notes = [...(role === 'witness' ? [words.isWitness] : []), ...(leader ? [words.leads] : [])]
  return [
    id,
    ...(notes.length === 0 ? [] : [` (${notes.join(', ')})`]),
    ...(reachable ? [] : [' ', span('bad', words.unreachable)]),
  ]
}

/** Packs items side by side into as few rows as possible. */
function rowsOf(things: readonly (readonly Text[])[], columns: number): (readonly Text[])[] {
  const rows: Text[][] = []
  for (const thing of things) {
    const last = rows.at(-1)
    const joined = last === undefined ? undefined : [...last, '   ', ...thing]
    if (joined !== undefined && textWidth(plainText(joined)) <= columns) rows[rows.length - 1] = joined
    else rows.push([...thing])
  }
  return rows
}

/** The problems, most severe first, each with advice. */
export function troubleLines(facts: Facts, words: Words, columns: number, nowEpochMs: number): readonly Line[] {
  const { node, machine, machineFault, dataFault } = facts
  const lines: Line[] = []
  const say = (emphasis: 'bad' | 'warning' | 'strong', head: string, next: string): void => {
    lines.push(
      ...wrapped(head, columns).map((line): Line => [span(emphasis, line)]),
      ...wrapped(next, columns - 2).map((line) => `  ${line}`),
    )
  }
  if (machine?.trialUntilEpochMs != null && machine.trialUntilEpochMs > nowEpochMs) {
    lines.push([span('warning', words.networkOnTrial(Math.ceil((machine.trialUntilEpochMs - nowEpochMs) / 1000)))])
  }
  if (machine !== null && machine.update.activity !== '')
    lines.push([span('strong', words.updating(machine.update.activity, machine.update.percent))])
  if (dataFault !== '') {
    // All other problems are consequences of the missing data partition.
    say('bad', words.dataLost(printable(dataFault)), words.dataLostNext)
    return lines
  }
  if (node.state === 'silent' && node.isStarting === true) lines.push(words.startingSoon)
  else if (node.state === 'silent' || (node.state === 'witness' && !node.isRunning))
    say('bad', node.why === '' ? words.state.silent : printable(node.why), words.silentNext)
  if (node.state === 'joining') {
    if (node.why === '') lines.push(words.joiningSoon)
    else say('warning', printable(node.why), words.joiningNext)
  }
  if (needsName(facts)) say('strong', words.unnamed, words.unnamedNext)
  if (hasLostAddress(facts) && (machine?.trialUntilEpochMs ?? 0) <= nowEpochMs)
    say('bad', words.lostAddress(facts.nodeAddress), words.lostAddressNext)
  if (node.state === 'up') {
    for (const alarm of node.alarms) {
      const { title, next } = alarmTexts(alarm, words)
      say(
        alarm.severity === 'critical' ? 'bad' : alarm.severity === 'warning' ? 'warning' : 'strong',
        `${words.severity[alarm.severity]}: ${title}`,
        next,
      )
    }
  }
  if (machine?.update.hasFallenBack === true)
    say('warning', words.fallenBack(printable(machine.update.failure)), words.fallenBackNext)
  if (machine === null && machineFault !== '')
    say('bad', words.agentSilent(printable(machineFault)), words.agentSilentNext)
  return lines.length === 0 ? [words.allWell] : lines
}

/** What was skipped of the seed, after a blank line; empty when nothing was. */
export function seedNoticeLines({ seedNotices }: Facts, words: Words, columns: number): readonly Line[] {
  if (seedNotices.length === 0) return []
  const lines = seedNotices.flatMap((notice) => wrapped(printable(notice), columns - 2)).map((line) => `  ${line}`)
  return ['', [span('warning', words.seedNotices)], ...lines]
}

function alarmTexts(
  { condition, object, title, next }: Alarm,
  words: Words,
): { readonly title: string; readonly next: string } {
  if (words !== ko || !isCondition(condition)) return { title: printable(title), next: printable(next) }
  return koreanAlarm(condition, printable(object))
}
