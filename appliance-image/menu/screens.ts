/** Every page of the menu as lines. Pure: a model in, a picture out. */
import { printable, textWidth } from '../../node/cli/core/terminal.ts'
import { fitted, type Line, type Picture, type Size, span, wrapped } from './canvas.ts'
import type { CardFacts } from '../agent/card-facts.ts'
import { hasStandIn, heldHere, isMajorityWithout, leavesAnchor } from './facts.ts'
import { type Form, shownFields } from './form.ts'
import { addressText, everything, factLines, homeLines, seedNoticeLines, troubleLines } from './home.ts'
import { type Action, type Confirmed, keyOf, type Model, offered, type Page, wordsOf } from './menu.ts'
import { adviceTexts, riskTexts, runsHere } from './recovery.ts'

interface Body {
  readonly lines: readonly Line[]
  readonly hint: string
  /** Row within `lines`. */
  readonly cursor?: { readonly row: number; readonly column: number }
}

/** Text is read best in lines that are not too long. */
const widest = 100

/** Exactly `rows` lines. */
export function picture(model: Model, size: Size): Picture {
  const columns = Math.min(size.columns, widest)
  const room = size.rows - 4
  const { lines, hint, cursor } = body(model, columns, room)
  const shown = lines.slice(0, room)
  return {
    lines: [
      headLine(model, size.columns),
      '',
      ...shown,
      ...Array.from({ length: room - shown.length }, () => ''),
      '',
      hint,
    ],
    ...(cursor === undefined || cursor.row >= room ? {} : { cursor: { row: cursor.row + 2, column: cursor.column } }),
  }
}

function headLine({ facts, nowEpochMs }: Model, columns: number): Line {
  const left = ` Haechi ${facts?.version ?? ''}   ${facts?.hostname ?? ''}`
  // Show the machine's time, so that a wrong clock is noticed.
  const right = `${new Date(nowEpochMs).toISOString().slice(0, 16).replace('T', ' ')} UTC `
  return [span('chosen', fitted(left, Math.max(0, columns - right.length)) + right)]
}

function body(model: Model, columns: number, room: number): Body {
  const { facts, page, nowEpochMs } = model
  const words = wordsOf(model)
  const { hints } = words
  const text = (value: string): string[] => wrapped(value, columns)
  const title = (value: string): Line[] => [[span('strong', value)], '']
  const cardLabel = (name: string): string => fitted(words.card(name), Math.max(10, name.length))
  const addressesOf = (card: CardFacts): string => addressText(card, facts?.cards ?? [], words)
  switch (page.kind) {
    case 'home': {
      const menu = menuLines(model, columns)
      const above = room - menu.length - 1
      const lines = facts === undefined ? [words.state.looking] : homeLines(facts, words, columns, above, nowEpochMs)
      const shown = lines.slice(0, above)
      return {
        lines: [...shown, ...Array.from({ length: above - shown.length }, () => ''), '-'.repeat(columns), ...menu],
        hint: hints.home,
      }
    }
    case 'details': {
      const lines =
        facts === undefined
          ? [words.state.looking]
          : [
              ...factLines(facts, words, columns, everything),
              '',
              ...troubleLines(facts, words, columns, nowEpochMs),
              ...seedNoticeLines(facts, words, columns),
            ]
      const perPage = room - 2
      const pages = Math.ceil(lines.length / perPage)
      const at = page.page % pages
      return {
        lines: [
          ...title(`${words.detailsTitle}${pages === 1 ? '' : ` (${at + 1}/${pages})`}`),
          ...lines.slice(at * perPage, (at + 1) * perPage),
        ],
        hint: pages === 1 ? hints.back : hints.page,
      }
    }
    case 'updates':
      return {
        lines: [...title(words.updates.title), ...updateLines(model, columns), '', ...text(words.updates.note)],
        hint: hints.updates,
      }
    case 'signing-key': {
      const above = [...title(words.signingKey.title), ...words.signingKey.texts.flatMap((one) => [...text(one), ''])]
      return formBody(model, page.form, above, words.signingKey.send, columns)
    }
    case 'cards':
      return {
        lines: [
          ...title(words.network.title),
          words.network.choose,
          '',
          ...(facts?.cards ?? [])
            .slice(0, 9)
            .map(
              (card, at) =>
                `  ${at + 1}  ${cardLabel(card.name)} ${card.mac}  ${card.hasLink ? addressesOf(card) : words.noLink}`,
            ),
        ],
        hint: hints.card,
      }
    case 'network': {
      const above: Line[] = [
        ...title(`${words.network.title}: ${words.card(page.card)}`),
        ...text(words.network.note),
        '',
      ]
      return formBody(model, page.form, above, words.form.apply, columns)
    }
    case 'links': {
      const { link, form } = page
      if (link === undefined) return formBody(model, form, title(words.links.title), words.links.next, columns)
      if (link === 'access') {
        const heading = [...title(words.access.title), ...text(words.access.note), ...text(words.network.note), '']
        return formBody(model, form, heading, words.form.apply, columns)
      }
      const name = link === 'newVlan' || link === 'newBond' ? words.form[link] : link
      const note = link.includes('.') || link === 'newVlan' ? [] : text(words.links.bondNote)
      const above = [...title(`${words.links.title}: ${name}`), ...text(words.network.note), ...note, '']
      return formBody(model, form, above, words.form.apply, columns)
    }
    case 'trial': {
      const seconds = Math.max(0, Math.ceil((page.untilEpochMs - nowEpochMs) / 1000))
      const addresses = (facts?.cards ?? [])
        .filter(({ bond }) => bond === undefined)
        // The question below must stay on the screen.
        .slice(0, Math.max(1, room - 9))
        .map((card) => `  ${cardLabel(card.name)} ${addressesOf(card)}`)
      return {
        lines: [
          ...title(words.network.title),
          words.network.trial,
          '',
          ...addresses,
          '',
          ...text(words.network.trialCheck),
          '',
          [span('strong', words.network.trialQuestion(seconds))],
        ],
        hint: hints.confirm,
      }
    }
    case 'seed':
      return seedBody(model, page, columns, room)
    case 'sign-in':
      return formBody(
        model,
        page.form,
        [...title(words.signIn.title), ...text(words.signIn.why), ''],
        words.signIn.title,
        columns,
      )
    case 'node-address':
      return formBody(
        model,
        page.form,
        [...title(words.nodeAddress.title), ...text(words.nodeAddress.text), ''],
        words.nodeAddress.send,
        columns,
      )
    case 'recovery':
    case 'recover':
      return recoveryBody(model, page, columns, room)
    case 'create':
    case 'join': {
      const own = words[page.kind]
      return formBody(model, page.form, [...title(own.title), ...text(own.text), ''], own.title, columns)
    }
    case 'confirm':
      return confirmBody(model, page, columns)
    case 'busy':
      return { lines: [busyText(page, model)], hint: '' }
    case 'notice':
      return {
        lines: [
          [span(page.isBad ? 'bad' : 'strong', page.title)],
          '',
          ...page.texts.flatMap((one) => [...text(one), '']),
          ...(page.big === undefined ? [] : [[span('strong', `    ${page.big}`)]]),
        ],
        hint: hints.any,
      }
  }
}

/** Actions in columns, each with its number. */
function menuLines(model: Model, columns: number): readonly Line[] {
  const words = wordsOf(model)
  const cells = offered(model).map((action: Action) => `${keyOf(action)} ${words.actions[action]}`)
  const width = Math.max(...cells.map(textWidth)) + 3
  const across = Math.max(1, Math.floor(columns / width))
  const down = Math.ceil(cells.length / across)
  return Array.from({ length: down }, (_, row) =>
    cells
      .filter((_cell, at) => at % down === row)
      .map((cell) => fitted(cell, width))
      .join('')
      .trimEnd(),
  )
}

function updateLines({ facts, ...model }: Model, columns: number): readonly Line[] {
  const words = wordsOf({ facts, ...model })
  const { updates } = words
  const update = facts?.machine?.update
  const rows: [string, string][] = [
    [
      updates.running,
      `${facts?.version ?? ''}${update === undefined || update.slot === '' ? '' : ` (${update.slot})`}`,
    ],
    [updates.other, update?.otherVersion || words.none],
    [words.signingKey.title, update?.signingKey || words.none],
    [
      updates.now,
      update === undefined || update.activity === ''
        ? updates.nothing
        : `${update.activity}${update.percent === null ? '' : `, ${update.percent} %`}`,
    ],
    [updates.last, update === undefined || update.failure === '' ? updates.well : updates.failed(update.failure)],
  ]
  if (update !== undefined && update.refusal !== '' && !update.failure.endsWith(update.refusal))
    rows.push([updates.refused, update.refusal])
  const width = Math.max(...rows.map(([label]) => textWidth(label))) + 2
  return rows.flatMap(([label, value]) =>
    wrapped(printable(value), columns - width).map((line, at) => `${fitted(at === 0 ? label : '', width)}${line}`),
  )
}

function formBody(model: Model, form: Form, above: readonly Line[], send: string, columns: number): Body {
  const words = wordsOf(model)
  const labels = words.form as Readonly<Record<string, string>>
  const fields = shownFields(form)
  const width = Math.max(...form.fields.map(({ name }) => textWidth(labels[name]!))) + 4
  const lines: Line[] = [...above]
  let cursor: Body['cursor']
  for (const [at, field] of fields.entries()) {
    const isHere = at === form.at
    const shown =
      field.choices !== undefined
        ? (labels[field.value] ?? field.value)
        : field.isSecret
          ? '*'.repeat(field.value.length)
          : field.value
    // Show the end of a long value, where the cursor is.
    const visible = textWidth(shown) > columns - width - 1 ? shown.slice(-(columns - width - 1)) : shown
    if (isHere) cursor = { row: lines.length, column: width + textWidth(visible) }
    const label = fitted(`${isHere ? '> ' : '  '}${labels[field.name]!}`, width)
    lines.push(isHere ? [span('strong', label), visible] : [label, visible])
    const problem = form.problems[field.name]
    const hint = labels[`${field.name}Hint`]
    if (problem !== undefined)
      lines.push(...wrapped(problem, columns - width).map((line): Line => [' '.repeat(width), span('bad', line)]))
    else if (isHere && hint !== undefined) lines.push(`${' '.repeat(width)}(${hint})`)
  }
  lines.push('')
  const isLast = form.at === fields.length
  if (isLast) cursor = { row: lines.length, column: 2 }
  lines.push(isLast ? ['> ', span('chosen', `[ ${send} ]`)] : `  [ ${send} ]`)
  const problem = form.problems['send']
  if (problem !== undefined) lines.push('', ...wrapped(problem, columns).map((line): Line => [span('bad', line)]))
  return { lines, hint: words.hints.form, ...(cursor === undefined ? {} : { cursor }) }
}

/** The changes of a seed, in pages that each repeat the confirmation prompt. */
function seedBody(model: Model, { seed, page }: Page & { readonly kind: 'seed' }, columns: number, room: number): Body {
  const { seed: words, network, hints } = wordsOf(model)
  const isNetwork = seed.changes.some(({ field }) => field.startsWith('network.'))
  // Shorten long values such as ssh keys, but keep the end, which identifies them.
  const short = (value: string): string =>
    textWidth(value) <= columns - 4 ? value : `${value.slice(0, 20)}...${value.slice(27 - columns)}`
  const changes = seed.changes.flatMap(({ field, removed, added }) => [
    field,
    ...removed.map((value) => `  - ${short(value)}`),
    ...added.map((value) => `  + ${short(value)}`),
  ])
  // Page the notices too, because many of them would push the prompt off the screen.
  changes.unshift(...seed.notices.flatMap((notice) => wrapped(notice, columns)))
  const notes = [words.stays, ...(isNetwork ? [network.note] : [])].flatMap((note) => wrapped(note, columns))
  const from = wrapped(words.from(seed.from), columns)
  const perPage = Math.max(1, room - from.length - notes.length - 6)
  const pages = Math.ceil(changes.length / perPage)
  const at = page % pages
  return {
    lines: [
      [span('strong', `${words.title}${pages === 1 ? '' : ` (${at + 1}/${pages})`}`)],
      '',
      ...from,
      '',
      ...changes.slice(at * perPage, (at + 1) * perPage),
      '',
      ...notes,
      '',
      [span('strong', words.question)],
    ],
    hint: pages === 1 ? hints.confirm : hints.confirmPage,
  }
}

function recoveryBody(model: Model, page: Extract<Page, { advice: unknown }>, columns: number, room: number): Body {
  const { recovery: words, actions, hints } = wordsOf(model)
  const paragraphs = (texts: string[]): string[] => texts.flatMap((text) => ['', ...wrapped(printable(text), columns)])
  if (page.kind === 'recover') {
    const texts = paragraphs([...riskTexts(page.advice, words), words.typeName(model.facts?.hostname ?? '')])
    return formBody(model, page.form, [[span('strong', actions.recovery)], ...texts, ''], words.send, columns)
  }
  const lines = paragraphs(adviceTexts(page.advice, words))
  const perPage = room - 1
  const pages = Math.ceil(lines.length / perPage)
  const at = page.page % pages
  const title = `${actions.recovery}${pages === 1 ? '' : ` (${at + 1}/${pages})`}`
  return {
    lines: [[span('strong', title)], ...lines.slice(at * perPage, (at + 1) * perPage)],
    hint: `${runsHere(page.advice) ? `${words.hint}   ` : ''}${pages === 1 ? hints.back : hints.page}`,
  }
}

function confirmBody(model: Model, { what, typed }: Page & { readonly kind: 'confirm' }, columns: number): Body {
  const words = wordsOf(model)
  const { confirm, hints } = words
  const texts = textsOf(model, what).flatMap((text) => [...wrapped(text, columns), ''])
  const above: Line[] = [[span('strong', confirm[what].title)], '', ...texts]
  if (what !== 'factoryReset' && what !== 'serveAlone')
    return {
      lines: [...above, [span('strong', confirm[what].question)]],
      hint: what === 'shell' ? hints.shell : hints.confirm,
    }
  const question = wrapped(confirm[what].question(model.facts?.hostname ?? ''), columns)
  return {
    lines: [...above, ...question.map((line): Line => [span('strong', line)]), `> ${typed}`],
    hint: hints.back,
    cursor: { row: above.length + question.length, column: 2 + textWidth(typed) },
  }
}

function textsOf(model: Model, what: Confirmed): readonly string[] {
  const { confirm } = wordsOf(model)
  switch (what) {
    case 'password':
    case 'support':
    case 'allowShell':
    case 'shell':
    case 'endAlone':
      return [confirm[what].text]
    case 'serveAlone':
      return [confirm.serveAlone.text, confirm.serveAlone.risk]
    case 'rollback':
      return [
        confirm.rollback.text(model.facts?.machine?.update.otherVersion ?? ''),
        confirm.rollback.others,
        ...effectsOf(model),
      ]
    case 'restart':
    case 'powerOff':
      return effectsOf(model)
    case 'factoryReset': {
      const { facts } = model
      const isAlone = facts?.node.state === 'up' && facts.node.members.length === 1
      return [
        confirm.factoryReset.text,
        isAlone ? confirm.factoryReset.alone : confirm.factoryReset.rest,
        ...(isAlone ? [] : effectsOf(model)),
      ]
    }
  }
}

/** The effect on clients when this machine shuts down. */
function effectsOf({ facts, ...model }: Model): readonly string[] {
  if (facts === undefined || facts.node.state !== 'up') return []
  const { effects } = wordsOf({ facts, ...model })
  const held = heldHere(facts).length
  const { id, members } = facts.node
  const present = members.filter((member) => member.id === id || member.reachable).length
  if (held > 0 && present * 2 <= members.length) return [effects.servesAlone]
  if (!isMajorityWithout(facts) && !leavesAnchor(facts)) return [effects.noMajority]
  return [held === 0 ? effects.none : hasStandIn(facts) ? effects.handsOver(held) : effects.cutsOff(held)]
}

function busyText({ what }: Page & { readonly kind: 'busy' }, model: Model): string {
  const { busy } = wordsOf(model)
  switch (what) {
    case 'sign-in':
      return busy.signIn
    case 'read-seed':
      return busy.seed
    case 'settings':
    case 'links':
      return busy.network
    case 'allowShell':
    case 'serveAlone':
    case 'endAlone':
    case 'forbidShell':
    case 'read-recovery':
    case 'recover':
    case 'read-network':
    case 'read-links':
    case 'node-address':
    case 'signing-key':
    case 'keep-network':
    case 'revert-network':
    case 'language':
      return busy.confirm
    default:
      return busy[what]
  }
}
