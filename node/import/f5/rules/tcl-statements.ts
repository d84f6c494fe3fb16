/** The commands of a simple iRule as statements. Throws `Untranslatable` and `TclError`. */
import { constantOf } from '../../draft/templates.ts'
import { given } from '../../draft/draft.ts'
import { parseIf, parseSwitch } from '../tcl/structure.ts'
import { literal, type Command, type Word } from '../tcl/tree.ts'
import { editHeader, headersOf, redirectTo, rewriteTo } from './actions.ts'
import { always, type Action, type Block, type Branch, type HeaderEdit, type Statement } from './program.ts'
import {
  compare,
  matchGlobs,
  readCondition,
  readConstant,
  readTemplate,
  readValue,
  refuse,
  sourceAt,
  type Scope,
} from './tcl-values.ts'

export function readBlock(commands: readonly Command[], scope: Scope, isNested = false): Block {
  return commands.flatMap((command): Statement[] => {
    const { line, words } = command
    const [name, variable = ''] = words.map(literal)
    const origin = { source: sourceAt(scope.owner, line), label: scope.owner.name.split('/').at(-1)! }
    if (name === 'set' && words.length === 3 && !isNested && /^\w+$/.test(variable)) {
      scope.variables.set(variable, readValue(words[2], command, scope))
      return []
    }
    if (name === 'if') return [{ ...origin, kind: 'choice', branches: readIf(command, scope) }]
    if (name === 'switch') return [{ ...origin, kind: 'choice', branches: readSwitch(command, scope) }]
    return [{ ...origin, ...(readAction(command, scope) ?? refuse(command, scope)) }]
  })
}

function readIf(command: Command, scope: Scope): Branch[] {
  return parseIf(command).map(({ condition, commands }) => ({
    condition: condition === undefined ? always : readCondition(condition, command, scope),
    body: readBlock(commands, scope, true),
  }))
}

function readSwitch(command: Command, scope: Scope): Branch[] {
  const { mode, nocase, subject, cases } = parseSwitch(command)
  if (mode === 'regexp' || nocase) refuse(command, scope)
  const value = readValue(subject, command, scope)
  return cases.map(({ patterns, isDefault, commands }) => {
    const condition = mode === 'glob' ? matchGlobs(value, patterns, command, scope) : compare(value, 'exact', patterns)
    return { condition: isDefault ? always : condition, body: readBlock(commands, scope, true) }
  })
}

/** Whether leaving the word out changes nothing. */
function onlyReads({ parts }: Word): boolean {
  const getter = /^((IP|TCP|UDP)::\w+_(addr|port)|HTTP::(host|uri|path|method)|virtual( name)?)$/
  return parts.every((part) => {
    if (part.kind === 'command') return part.commands.every(({ words }) => getter.test(words.map(literal).join(' ')))
    return part.kind === 'text' || part.index === undefined
  })
}

function readAction(command: Command, scope: Scope): Action | undefined {
  const { words } = command
  const { event, owner, context, virtual } = scope
  const template = (at: number): string => readTemplate(words[at], command, scope)
  const constant = (at: number): string => readConstant(words[at], command, scope)
  const [name = '', verb = ''] = words.map(literal)
  if (name === 'return' && words.length === 1) return { kind: 'return' }
  if (name === 'log' && words.every(onlyReads)) return { kind: 'log' }
  if (name === 'HTTP::header' && event !== 'CLIENT_ACCEPTED' && words.length === (verb === 'remove' ? 3 : 4)) {
    const side = event === 'HTTP_REQUEST' ? 'request' : 'response'
    return editHeader({ side, verb, name: constant(2), value: verb === 'remove' ? '' : template(3) }, virtual.protocol)
  }
  if (event === 'HTTP_RESPONSE') return undefined
  if (['drop', 'discard', 'reject'].includes(name) && words.length === 1) return { kind: 'drop' }
  if (name === 'pool' && words.length === 2)
    return { kind: 'pool', name: context.config.find('ltm pool', constant(1), owner)?.name ?? constant(1) }
  if (event === 'CLIENT_ACCEPTED') return name === 'TCP::close' && words.length === 1 ? { kind: 'drop' } : undefined
  if (name === 'HTTP::respond') return readResponse(command, scope)
  if (words.length !== 2) return undefined
  if (name === 'HTTP::redirect') return redirectTo(template(1), 302)
  if (name === 'HTTP::uri') return rewriteTo('uri', template(1))
  return name === 'HTTP::path' ? rewriteTo('path', template(1)) : undefined
}

function readResponse(command: Command, scope: Scope): Action | undefined {
  const { words } = command
  const status = Number(/^[2-5]\d\d$/.exec(readConstant(words[1], command, scope))?.[0] ?? refuse(command, scope))
  const options = new Map<string, string>()
  const edits: HeaderEdit[] = []
  for (let at = 2; at < words.length; at++) {
    const name = readConstant(words[at], command, scope)
    if (/^-?noserver$/.test(name)) continue
    const value = readTemplate(words[++at], command, scope)
    if (/^(content|content-type|location)$/i.test(name)) options.set(name.toLowerCase(), value)
    else {
      const edit = editHeader({ side: 'response', verb: 'insert', name, value }, scope.virtual.protocol)
      if (edit?.kind !== 'header' || name.startsWith('-') || name === 'ifile') return undefined
      edits.push(edit)
    }
  }
  const headers = headersOf(edits)
  const location = options.get('location')
  if (location !== undefined) return options.size === 1 ? redirectTo(location, status, headers) : undefined
  const body = constantOf(options.get('content') ?? '')
  if (body === undefined || !/^[ -~\t\r\n]{0,16384}$/.test(body)) return undefined
  // A BIG-IP sends no type, and browsers then detect HTML.
  const contentType = constantOf(options.get('content-type') ?? (/^\s*</.test(body) ? 'text/html' : 'text/plain'))
  return contentType === undefined
    ? undefined
    : { kind: 'reply', fields: given({ respond: { status, contentType, body }, headers }) }
}
