/**
 * The menu's state machine: from a model and a key or event to the next model and effects. Pure; `screens.ts` draws it.
 *
 *     home ─┬─ network (card, form) → trial → notice
 *           ├─ VLANs and bonds (choice, form), management access (form) → trial → notice
 *           ├─ confirmation → busy → notice
 *           ├─ seed (what a corrected file would change) → trial, notice
 *           ├─ updates → confirmation of a rollback, signing key (form)
 *           ├─ recovery (report, form) → busy → notice
 *           └─ details
 *     Where changes need a sign-in, that page comes before the first of them.
 */
import { familyOf, readAddress } from '../../node/config/values/address.ts'
import type { RecoveryAdvice } from '../agent/recovery.ts'
import type { SeedView } from '../agent/seed.ts'
import { isManagedLink } from '../settings/links.ts'
import type { Settings } from '../settings/schema.ts'
import { accessForm, accessProblems, withAccess } from './access.ts'
import { type Facts, hasLostAddress, isGeneratedName, isNew, needsName, overrideAction } from './facts.ts'
import { type Form, formOf, listOf, typed, valueOf, withProblems } from './form.ts'
import type { Key } from './keys.ts'
import { linkChoiceForm, linkForm, linkProblems, withLink } from './links.ts'
import { recoveryForm, runsHere } from './recovery.ts'
import { en, type Words } from './words/en.ts'
import { ko } from './words/ko.ts'

/** Ordered by number key. `details` is 0, and rarely needed actions have a letter. */
export const actions = [
  'network',
  'password',
  'updates',
  'support',
  'restart',
  'powerOff',
  'factoryReset',
  'language',
  'shell',
  'details',
  'seed',
  'nodeAddress',
  'links',
  'access',
  'create',
  'join',
  'serveAlone',
  'endAlone',
  'recovery',
] as const
const letters: Partial<Record<(typeof actions)[number], string>> = {
  seed: 's',
  nodeAddress: 'n',
  links: 'v',
  access: 'm',
  create: 'c',
  join: 'j',
  serveAlone: 'a',
  endAlone: 'e',
  recovery: 'r',
}
export type Action = (typeof actions)[number]
/** The actions on the updates page. */
type UpdateAction = 'rollback' | 'signingKey'
export type Confirmed =
  | 'rollback'
  | 'password'
  | 'support'
  | 'restart'
  | 'powerOff'
  | 'factoryReset'
  | 'shell'
  | 'allowShell'
  | 'serveAlone'
  | 'endAlone'

/** How a card gets its addresses. */
export interface CardChoice {
  readonly card: string
  readonly dhcp: boolean
  readonly addresses: readonly string[]
  readonly gateway: string
  readonly dns: readonly string[]
}

/** Which cluster this machine becomes a member of: as `cluster.join` in the settings, and with which name. */
export type JoinChoice = { readonly hostname: string; readonly role: 'node' | 'witness' } & (
  | { readonly address: string; readonly secret: string }
  | { readonly token: string }
)

export type Page =
  | { readonly kind: 'home' }
  | { readonly kind: 'details'; readonly page: number }
  | { readonly kind: 'updates' }
  | { readonly kind: 'cards' }
  | { readonly kind: 'network'; readonly card: string; readonly form: Form }
  /** `link`: what `form` edits, `access` or a name from `linkChoiceForm`; undefined while `form` is that choice. */
  | { readonly kind: 'links'; readonly settings: Settings; readonly link: string | undefined; readonly form: Form }
  | { readonly kind: 'trial'; readonly untilEpochMs: number }
  | { readonly kind: 'seed'; readonly seed: SeedView; readonly page: number }
  | { readonly kind: 'recovery'; readonly advice: RecoveryAdvice; readonly page: number }
  | { readonly kind: 'recover'; readonly advice: RecoveryAdvice; readonly form: Form }
  | { readonly kind: 'sign-in'; readonly wanted: Action | UpdateAction; readonly form: Form }
  | { readonly kind: 'node-address'; readonly form: Form }
  | { readonly kind: 'create' | 'join'; readonly form: Form }
  | { readonly kind: 'signing-key'; readonly form: Form }
  | { readonly kind: 'confirm'; readonly what: Confirmed; readonly typed: string }
  | { readonly kind: 'busy'; readonly what: Task['kind'] }
  /** `big`: highlighted text for the user to copy, such as a password. */
  | {
      readonly kind: 'notice'
      readonly title: string
      readonly isBad: boolean
      readonly texts: readonly string[]
      readonly big?: string
    }

/** A side effect for the caller to run. Its result comes back as an `Outcome`. */
export type Task =
  | { readonly kind: Confirmed | 'forbidShell' }
  | { readonly kind: 'read-network'; readonly card: string }
  | { readonly kind: 'network'; readonly choice: CardChoice }
  | { readonly kind: 'read-links'; readonly link: string | undefined }
  | { readonly kind: 'links'; readonly settings: Settings }
  | { readonly kind: 'keep-network' | 'revert-network' }
  | { readonly kind: 'read-seed' }
  | { readonly kind: 'read-recovery' }
  | { readonly kind: 'recover'; readonly command: string; readonly saved: string; readonly keep: string }
  | { readonly kind: 'settings'; readonly settings: Settings }
  | {
      readonly kind: 'sign-in'
      readonly user: string
      readonly password: string
      readonly code: string
      readonly isForRecovery?: true
    }
  | { readonly kind: 'node-address'; readonly address: string; readonly peers: string }
  | { readonly kind: 'create'; readonly hostname: string }
  | { readonly kind: 'join'; readonly join: JoinChoice }
  | { readonly kind: 'signing-key'; readonly fingerprint: string }
  /** To be remembered for this terminal. */
  | { readonly kind: 'language'; readonly language: Language }

export type Outcome =
  | { readonly kind: 'failed'; readonly text: string }
  | { readonly kind: 'card'; readonly choice: CardChoice }
  | { readonly kind: 'links'; readonly settings: Settings; readonly link: string | undefined }
  | { readonly kind: 'trial'; readonly untilEpochMs: number }
  /** `isAnew`: a new machine bootstraps again at its new address. `problems`: what could not be applied. */
  | { readonly kind: 'kept'; readonly isAnew?: boolean; readonly problems?: readonly string[] }
  | { readonly kind: 'seed'; readonly seed: SeedView }
  | { readonly kind: 'settings'; readonly problems: readonly string[] }
  | { readonly kind: 'recovery'; readonly advice: RecoveryAdvice }
  | { readonly kind: 'recovered' }
  | { readonly kind: 'reverted' }
  /** The network settings are kept, and no longer have the node's address. */
  | { readonly kind: 'address-lost'; readonly facts: Facts; readonly problems: readonly string[] }
  | { readonly kind: 'password'; readonly user: string; readonly password: string }
  | { readonly kind: 'bundle'; readonly file: string; readonly isOnUsb: boolean }
  | { readonly kind: 'signed-in' }
  | { readonly kind: 'key-trusted'; readonly fingerprint: string }
  /** `under-way`: the machine is about to go down, or the shell takes the terminal. */
  | { readonly kind: 'under-way' | 'back' }

export type Language = 'en' | 'ko'

export interface Model {
  readonly language: Language
  /** The terminal may be able to show Hangul. */
  readonly hasLanguages: boolean
  readonly facts: Facts | undefined
  readonly page: Page
  readonly signedInUntilEpochMs: number
  /** The submitted form, to show again if it is rejected. */
  readonly sent: Page | undefined
  readonly nowEpochMs: number
}

export interface Step {
  readonly model: Model
  readonly task?: Task
}

const home: Page = { kind: 'home' }
/** A sign-in expires after this long without a key press. */
const signInLastsMs = 10 * 60_000

export const firstModel = (language: Language, hasLanguages: boolean, nowEpochMs: number): Model => ({
  language,
  hasLanguages,
  facts: undefined,
  page: home,
  signedInUntilEpochMs: 0,
  sent: undefined,
  nowEpochMs,
})

export const wordsOf = ({ language }: Model): Words => (language === 'ko' ? ko : en)

/** The actions that are currently available. */
export function offered({ facts, hasLanguages }: Model): readonly Action[] {
  const isWitness = facts?.node.state === 'witness'
  const needsAgent: readonly Action[] = [
    'network',
    'password',
    'updates',
    'support',
    'restart',
    'powerOff',
    'factoryReset',
    'shell',
    'seed',
    'nodeAddress',
    'links',
    'access',
    'create',
    'join',
    'serveAlone',
    'endAlone',
    'recovery',
  ]
  return actions.filter((action) => {
    if (action === 'details') return true
    if (action === 'language') return hasLanguages
    if (action === 'nodeAddress' && (facts === undefined || facts.nodeAddress === '')) return false
    if (action === 'password' && isWitness) return false
    // A machine without a cluster applies a corrected seed in full at its next boot.
    if (action === 'seed' && facts?.node.state === 'joining') return false
    if (action === 'join' && (facts === undefined || facts.dataFault !== '' || !isNew(facts))) return false
    if (action === 'create' && (facts === undefined || facts.dataFault !== '' || !needsName(facts))) return false
    if ((action === 'serveAlone' || action === 'endAlone') && action !== (facts && overrideAction(facts))) return false
    return needsAgent.includes(action) && facts !== undefined && facts.machine !== null
  })
}

/** An action's key is fixed, whichever other actions are available. */
export const keyOf = (action: Action): string => letters[action] ?? String((actions.indexOf(action) + 1) % 10)

export function pressed(before: Model, key: Key): Step {
  // A key press extends the sign-in.
  const model =
    before.signedInUntilEpochMs > before.nowEpochMs
      ? { ...before, signedInUntilEpochMs: before.nowEpochMs + signInLastsMs }
      : before
  const { page } = model
  const show = (next: Page): Step => ({ model: { ...model, page: next } })
  const isBack = key === 'escape'
  switch (page.kind) {
    case 'home': {
      const action = offered(model).find((one) => keyOf(one) === key)
      return action === undefined ? { model } : chosen(model, action)
    }
    case 'details':
      return isBack
        ? show(home)
        : key === 'enter' || key === ' ' || key === 'down'
          ? show({ ...page, page: page.page + 1 })
          : { model }
    case 'updates':
      if (key === 'r' || key === 'k') return chosen(model, key === 'r' ? 'rollback' : 'signingKey')
      return isBack || key === 'enter' ? show(home) : { model }
    case 'signing-key':
      return isBack ? show(home) : fingerprintTyped(model, page, key)
    case 'notice':
      return isBack || key === 'enter' ? show(home) : { model }
    case 'cards': {
      const card = model.facts?.cards[Number(key) - 1]
      if (isBack || card === undefined) return isBack ? show(home) : { model }
      // A port has the addresses of its bond.
      const name = card.bond ?? card.name
      return begin(
        model,
        isManagedLink(name) ? { kind: 'read-links', link: name } : { kind: 'read-network', card: name },
      )
    }
    case 'links':
      return isBack ? show(home) : linksTyped(model, page, key)
    case 'network':
      return isBack ? show(home) : networkTyped(model, page, key)
    case 'trial':
      if (key === 'y') return begin(model, { kind: 'keep-network' })
      return key === 'n' || isBack ? begin(model, { kind: 'revert-network' }) : { model }
    case 'seed':
      if (key === 'y') return begin(model, { kind: 'settings', settings: page.seed.settings })
      if (key === 'n' || isBack) return show(home)
      return key === 'enter' || key === ' ' || key === 'down' ? show({ ...page, page: page.page + 1 }) : { model }
    case 'recovery':
      if (isBack) return show(home)
      if (key === 'c' && runsHere(page.advice))
        return show({ kind: 'recover', advice: page.advice, form: recoveryForm(page.advice) })
      return key === 'enter' || key === ' ' || key === 'down' ? show({ ...page, page: page.page + 1 }) : { model }
    case 'recover':
      return isBack ? show(home) : recoveryTyped(model, page, key)
    case 'sign-in':
      return isBack ? show(home) : signInTyped(model, page, key)
    case 'node-address': {
      if (isBack) return show(home)
      const form = typed(page.form, key)
      if (form !== 'sent') return show({ ...page, form })
      return begin(model, { kind: page.kind, address: valueOf(page.form, 'own'), peers: valueOf(page.form, 'peers') })
    }
    case 'create':
    case 'join':
      return isBack ? show(home) : joinTyped(model, page, key)
    case 'confirm':
      if (isBack) return show(home)
      if (page.what === 'factoryReset' || page.what === 'serveAlone') return nameTyped(model, page, key)
      if (key === 'y') return begin(model, { kind: page.what })
      if (key === 'x' && page.what === 'shell') return begin(model, { kind: 'forbidShell' })
      return key === 'n' ? show(home) : { model }
    case 'busy':
      // The task keeps running, and its outcome is still shown.
      return isBack ? show(home) : { model }
  }
}

function chosen(model: Model, action: Action | UpdateAction): Step {
  const show = (page: Page): Step => ({ model: { ...model, page } })
  if (action === 'details') return show({ kind: 'details', page: 0 })
  if (action === 'updates') return show({ kind: 'updates' })
  if (action === 'language') {
    const language = model.language === 'en' ? 'ko' : 'en'
    return { model: { ...model, language }, task: { kind: 'language', language } }
  }
  const { facts } = model
  // Only the agent knows whether a sign-in is needed. The home page reports that it does not respond.
  if (facts === undefined || facts.machine === null) return show(home)
  if (facts.machine.needsSignIn && model.signedInUntilEpochMs <= model.nowEpochMs) {
    return show({
      kind: 'sign-in',
      wanted: action,
      form: formOf([
        { name: 'user', value: 'admin' },
        { name: 'password', value: '', isSecret: true },
        { name: 'code', value: '' },
      ]),
    })
  }
  const name = { name: 'nodeName', value: isGeneratedName(facts.hostname) ? '' : facts.hostname }
  if (action === 'create') return show({ kind: 'create', form: formOf([name]) })
  if (action === 'join') {
    const fields = [
      { name: 'secret', value: '' },
      { name: 'address', value: '' },
      { name: 'role', value: 'node', choices: ['node', 'witness'] },
      name,
    ]
    return show({ kind: 'join', form: formOf(fields) })
  }
  if (action === 'signingKey') return show({ kind: 'signing-key', form: formOf([{ name: 'fingerprint', value: '' }]) })
  const { updates } = wordsOf(model)
  const obstacle = facts.machine.update.rollbackObstacle
  if (action === 'rollback' && obstacle !== '')
    return show({ kind: 'notice', title: updates.noRollback, isBad: true, texts: [updates.obstacle(obstacle)] })
  if (action === 'nodeAddress') return show({ kind: 'node-address', form: nodeAddressForm(facts) })
  if (action === 'recovery') return begin(model, { kind: 'read-recovery' })
  if (action === 'seed') return begin(model, { kind: 'read-seed' })
  if (action === 'shell' && facts?.machine?.isShellEnabled !== true)
    return show({ kind: 'confirm', what: 'allowShell', typed: '' })
  if (action !== 'network' && action !== 'links' && action !== 'access')
    return show({ kind: 'confirm', what: action, typed: '' })
  const trialUntilEpochMs = facts?.machine?.trialUntilEpochMs ?? 0
  if (trialUntilEpochMs > model.nowEpochMs) return show({ kind: 'trial', untilEpochMs: trialUntilEpochMs })
  if (action === 'access') return begin(model, { kind: 'read-links', link: 'access' })
  if (action === 'links') return begin(model, { kind: 'read-links', link: undefined })
  const [only, ...others] = facts?.cards ?? []
  return only !== undefined && others.length === 0
    ? begin(model, { kind: 'read-network', card: only.name })
    : show({ kind: 'cards' })
}

const begin = (model: Model, task: Task): Step => ({
  model: { ...model, sent: model.page, page: { kind: 'busy', what: task.kind } },
  task,
})

/** Offers only the addresses that the machine has. */
function nodeAddressForm(facts: Facts): Form {
  const choices = facts.cards.flatMap(({ addresses }) => addresses.map((address) => address.split('/')[0]!))
  const value = hasLostAddress(facts) ? choices[0]! : facts.nodeAddress
  return formOf([
    { name: 'own', value, choices: choices.length > 0 ? choices : [value] },
    { name: 'peers', value: '' },
  ])
}

export const ways = ['dhcp', 'fixed'] as const

function networkForm({ dhcp, addresses, gateway, dns }: CardChoice): Form {
  return formOf([
    { name: 'way', value: dhcp ? 'dhcp' : 'fixed', choices: ways },
    { name: 'addresses', value: addresses.join(' '), onlyWith: { name: 'way', value: 'fixed' } },
    { name: 'gateway', value: gateway, onlyWith: { name: 'way', value: 'fixed' } },
    { name: 'dns', value: dns.join(' ') },
  ])
}

function networkTyped(model: Model, page: Page & { readonly kind: 'network' }, key: Key): Step {
  const form = typed(page.form, key)
  if (form !== 'sent') return { model: { ...model, page: { ...page, form } } }
  const words = wordsOf(model).problems
  const dhcp = valueOf(page.form, 'way') === 'dhcp'
  const choice = {
    card: page.card,
    dhcp,
    addresses: dhcp ? [] : listOf(page.form, 'addresses'),
    gateway: dhcp ? '' : valueOf(page.form, 'gateway'),
    dns: listOf(page.form, 'dns'),
  }
  const problems: Record<string, string> = {}
  const wrongAddress = choice.addresses.find((text) => !isInterfaceAddress(text))
  if (wrongAddress !== undefined) problems['addresses'] = words.address(wrongAddress)
  else if (!dhcp && choice.addresses.length === 0) problems['addresses'] = words.needsAddress
  if (choice.gateway !== '' && !readAddress(choice.gateway).ok) problems['gateway'] = words.host(choice.gateway)
  const wrongServer = choice.dns.find((text) => !readAddress(text).ok)
  if (wrongServer !== undefined) problems['dns'] = words.host(wrongServer)
  if (Object.keys(problems).length > 0)
    return { model: { ...model, page: { ...page, form: withProblems(page.form, problems) } } }
  return begin(model, { kind: 'network', choice })
}

const cardNames = ({ facts }: Model): string[] =>
  (facts?.cards ?? []).map(({ name }) => name).filter((name) => !isManagedLink(name))

function linksPage(model: Model, settings: Settings, link: string | undefined): Page {
  const { network } = settings
  if (link === 'access') return { kind: 'links', settings, link, form: accessForm(network) }
  const form = link === undefined ? linkChoiceForm(network) : linkForm(network, link, cardNames(model))
  return { kind: 'links', settings, link, form }
}

function linksTyped(model: Model, page: Page & { readonly kind: 'links' }, key: Key): Step {
  const show = (next: Page): Step => ({ model: { ...model, page: next } })
  const { settings, link } = page
  const form = typed(page.form, key)
  if (form !== 'sent') return show({ ...page, form })
  if (link === undefined) return show(linksPage(model, settings, valueOf(page.form, 'link')))
  const { network } = settings
  const words = wordsOf(model).problems
  const problems =
    link === 'access'
      ? accessProblems(network, page.form, model.facts, words)
      : linkProblems(page.form, cardNames(model), words)
  if (Object.keys(problems).length > 0) return show({ ...page, form: withProblems(page.form, problems) })
  return begin(model, {
    kind: 'links',
    settings: {
      ...settings,
      network: link === 'access' ? withAccess(network, page.form) : withLink(network, link, page.form),
    },
  })
}

/** Checks only the syntax. The agent validates the rest. */
function isInterfaceAddress(text: string): boolean {
  const [host = '', length = '', ...rest] = text.split('/')
  return (
    rest.length === 0 &&
    /^\d{1,3}$/.test(length) &&
    readAddress(host).ok &&
    Number(length) <= (familyOf(host) === 4 ? 32 : 128)
  )
}

function signInTyped(model: Model, page: Page & { readonly kind: 'sign-in' }, key: Key): Step {
  const form = typed(page.form, key)
  if (form !== 'sent') return { model: { ...model, page: { ...page, form } } }
  const missing = ['user', 'password'].filter((name) => valueOf(page.form, name) === '')
  if (missing.length > 0) {
    const problems = Object.fromEntries(missing.map((name) => [name, wordsOf(model).problems.needed]))
    return { model: { ...model, page: { ...page, form: withProblems(page.form, problems) } } }
  }
  // Spaces may belong to a password.
  const password = page.form.fields.find(({ name }) => name === 'password')!.value
  return begin(model, {
    kind: 'sign-in',
    user: valueOf(page.form, 'user'),
    password,
    code: valueOf(page.form, 'code'),
    ...(page.wanted === 'recovery' && { isForRecovery: true as const }),
  })
}

const isNodeName = (text: string): boolean => /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(text)

function joinTyped(model: Model, page: Page & { readonly kind: 'create' | 'join' }, key: Key): Step {
  const form = typed(page.form, key)
  if (form !== 'sent') return { model: { ...model, page: { ...page, form } } }
  const [secret, address] = [valueOf(page.form, 'secret'), valueOf(page.form, 'address')]
  const role = valueOf(page.form, 'role') === 'witness' ? 'witness' : 'node'
  // A token has the addresses of the nodes in it.
  const isToken = secret.startsWith('haechi1.')
  const hostname = valueOf(page.form, 'nodeName')
  const words = wordsOf(model).problems
  const problems: Record<string, string> = {}
  if (page.kind === 'join' && secret === '') problems['secret'] = words.needed
  if (page.kind === 'join' && address === '' && !isToken) problems['address'] = words.needed
  if (hostname === '') problems['nodeName'] = words.needed
  else if (!isNodeName(hostname)) problems['nodeName'] = words.nodeName
  if (Object.keys(problems).length > 0)
    return { model: { ...model, page: { ...page, form: withProblems(page.form, problems) } } }
  if (page.kind === 'create') return begin(model, { kind: 'create', hostname })
  return begin(model, {
    kind: 'join',
    join: { hostname, role, ...(isToken ? { token: secret } : { address, secret }) },
  })
}

function recoveryTyped(model: Model, page: Page & { readonly kind: 'recover' }, key: Key): Step {
  const show = (next: Form): Step => ({ model: { ...model, page: { ...page, form: next } } })
  const form = typed(page.form, key)
  if (form !== 'sent') return show(form)
  const name = model.facts!.hostname
  if (valueOf(page.form, 'machineName') !== name)
    return show(withProblems(page.form, { machineName: wordsOf(model).recovery.typeName(name) }))
  const { next, saved, histories } = page.advice
  const keep = histories === undefined ? '' : valueOf(page.form, 'keep')
  return begin(model, { kind: 'recover', command: next!.argv.join(' '), saved, keep })
}

function fingerprintTyped(model: Model, page: Page & { readonly kind: 'signing-key' }, key: Key): Step {
  const show = (next: Form): Step => ({ model: { ...model, page: { ...page, form: next } } })
  const form = typed(page.form, key)
  if (form !== 'sent') return show(form)
  const fingerprint = valueOf(page.form, 'fingerprint').replaceAll(/[\s:]/g, '').toLowerCase()
  if (/^[\da-f]{64}$/.test(fingerprint)) return begin(model, { kind: page.kind, fingerprint })
  return show(withProblems(page.form, { fingerprint: wordsOf(model).problems.fingerprint }))
}

/** The name of the machine has to be typed: a single key could be meant for another window, and another machine. */
function nameTyped(model: Model, page: Page & { readonly kind: 'confirm' }, key: Key): Step {
  const put = (text: string): Step => ({ model: { ...model, page: { ...page, typed: text } } })
  if (key === 'enter') return page.typed === model.facts?.hostname ? begin(model, { kind: page.what }) : put('')
  if (key === 'backspace') return put(page.typed.slice(0, -1))
  if (key === 'clear') return put('')
  return key.length === 1 && page.typed.length < 63 ? put(page.typed + key) : { model }
}

/** Handles the outcome of a task. */
export function ended(model: Model, outcome: Outcome): Step {
  const words = wordsOf(model)
  const show = (page: Page, more: Partial<Model> = {}): Step => ({
    model: { ...model, sent: undefined, ...more, page },
  })
  const notice = (title: string, texts: readonly string[], big?: string): Step =>
    show({ kind: 'notice', title, isBad: false, texts, ...(big === undefined ? {} : { big }) })
  switch (outcome.kind) {
    case 'failed': {
      const { sent } = model
      if (sent !== undefined && 'form' in sent) {
        // Keep the entered values, except for a password.
        const form = withProblems(
          { ...sent.form, fields: sent.form.fields.map((field) => (field.isSecret ? { ...field, value: '' } : field)) },
          { send: outcome.text },
        )
        return show({ ...sent, form: sent.kind === 'sign-in' ? { ...form, at: 1 } : form })
      }
      return show({ kind: 'notice', title: words.failed, isBad: true, texts: [outcome.text] })
    }
    case 'links':
      return show(linksPage(model, outcome.settings, outcome.link))
    case 'card':
      return show({ kind: 'network', card: outcome.choice.card, form: networkForm(outcome.choice) })
    case 'trial':
      return show({ kind: 'trial', untilEpochMs: outcome.untilEpochMs })
    case 'address-lost': {
      const problems = outcome.problems.length === 0 ? {} : { send: outcome.problems.join(' ') }
      return show({ kind: 'node-address', form: { ...nodeAddressForm(outcome.facts), problems } })
    }
    case 'kept':
      return notice(words.network.title, [
        words.network.kept,
        ...(outcome.isAnew === true ? [words.network.anew] : []),
        ...(outcome.problems ?? []),
      ])
    case 'seed':
      return outcome.seed.changes.length > 0
        ? show({ kind: 'seed', seed: outcome.seed, page: 0 })
        : notice(words.seed.title, [words.seed.same(outcome.seed.from), ...outcome.seed.notices])
    case 'settings':
      return notice(words.seed.title, [words.seed.taken, ...outcome.problems])
    case 'recovery':
      return show({ kind: 'recovery', advice: outcome.advice, page: 0 })
    case 'recovered':
      return notice(words.actions.recovery, [words.recovery.done])
    case 'reverted':
      return notice(words.network.title, [words.network.reverted])
    case 'password':
      return notice(words.confirm.password.title, words.newPassword(outcome.user), outcome.password)
    case 'bundle':
      return notice(
        words.confirm.support.title,
        outcome.isOnUsb
          ? [words.bundleAt.usb(outcome.file), words.bundleAt.look]
          : [words.bundleAt.disk(outcome.file), words.bundleAt.diskNext, words.bundleAt.look],
      )
    case 'key-trusted':
      return notice(words.signingKey.title, [words.signingKey.trusted], outcome.fingerprint)
    case 'signed-in': {
      const wanted = model.sent?.kind === 'sign-in' ? model.sent.wanted : undefined
      const signedIn = { ...model, sent: undefined, page: home, signedInUntilEpochMs: model.nowEpochMs + signInLastsMs }
      return wanted === undefined ? { model: signedIn } : chosen(signedIn, wanted)
    }
    case 'under-way':
      return { model }
    case 'back':
      return show(home)
  }
}

/** Shifts the deadlines after the wall clock has jumped by `byMs`. */
export function clockSet(model: Model, byMs: number): Model {
  const { page, signedInUntilEpochMs } = model
  return {
    ...model,
    signedInUntilEpochMs: signedInUntilEpochMs + byMs,
    page: page.kind === 'trial' ? { ...page, untilEpochMs: page.untilEpochMs + byMs } : page,
  }
}

/** Handles new facts or a timer tick. */
export function looked(model: Model, facts: Facts | undefined, nowEpochMs: number): Model {
  const next = { ...model, facts: facts ?? model.facts, nowEpochMs }
  // Not confirmed in time: the agent has restored the old settings.
  if (next.page.kind === 'trial' && next.page.untilEpochMs <= nowEpochMs) return ended(next, { kind: 'reverted' }).model
  return next
}
