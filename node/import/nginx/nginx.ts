/** Reads an nginx.conf, or a file that `http` or `stream` includes, and reports what cannot be translated. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { Draft } from '../draft/draft.ts'
import { noFiles, type Files } from '../draft/files.ts'
import { isGuard, report, reportBlock } from './directives.ts'
import { readDump } from './dump.ts'
import { readHttp } from './http.ts'
import { withIncludes } from './includes.ts'
import { descendants, readDirectives, type Directive } from './lines.ts'
import { readStream } from './stream.ts'
import { logsToSyslog, readSyslog } from './syslog.ts'

const needsServer = nginxMessages.locationWithoutServer()

const isServer = ({ name }: Directive): boolean => name === 'server'

/** Only in `stream` does `proxy_pass` stand directly in a server. */
const isStreamServer = ({ name, block }: Directive): boolean =>
  name === 'server' && block?.some((inner) => inner.name === 'proxy_pass' && !inner.args[0]?.includes('://')) === true

/** An included file at this level can only load modules or add other services, and so can these blocks. */
const mainLevel = /^(http|stream|location|include|mail|rtmp\w*|mgmt|google_perftools_profiles)$/

/** The scope of an unknown directive at the main level is every server of the file. */
function readMain(directives: readonly Directive[], files: Files, draft: Draft): void {
  const guards = new Set(directives.filter((one) => !mainLevel.test(one.name) && isGuard(one)))
  const hasServers = directives.some(({ name, block }) => /^(http|stream)$/.test(name) && block?.some(isServer))
  for (const directive of directives) {
    const { name, block = [] } = directive
    if (name === 'http') readHttp([...guards, ...block], files, draft)
    else if (name === 'stream') readStream([...guards, ...block], draft)
    else if (name === 'location') reportBlock(directive, draft, needsServer)
    else if (!guards.has(directive) || !hasServers) report(directive, draft)
  }
}

/** A file with locations but no server, as the content of an `http` block. */
function inServer(directives: readonly Directive[], first: Directive, draft: Draft): Directive[] {
  const isOuter = ({ name }: Directive): boolean =>
    /^(upstream|map|geo|geoip2|split_clients|limit_\w+_zone|proxy_cache_path)$/.test(name)
  draft.note('differs', first, nginxMessages.serverAssumed())
  return [
    ...directives.filter(isOuter),
    { ...first, name: 'server', args: [], block: directives.filter((one) => !isOuter(one)) },
  ]
}

function noteUnsetEnvironment(directives: readonly Directive[], draft: Draft): void {
  const all = descendants(directives)
  const defined = new Set(
    all.filter(({ name }) => /^(set|map|geo)$/.test(name)).map(({ name, args }) => args.at(name === 'set' ? 0 : -1)),
  )
  for (const directive of all) {
    for (const [, name] of directive.args.join(' ').matchAll(/\$\{?([A-Z][A-Z\d_]+)\b/g)) {
      if (!defined.has(`$${name}`)) draft.note('skipped', directive, nginxMessages.environmentUnset({ name: name! }))
    }
  }
}

/** What other programs use of an nginx, for the cut-over list. */
function noteReliances(directives: readonly Directive[], draft: Draft): void {
  for (const directive of descendants(directives)) {
    const { name, args } = directive
    const [first = 'off'] = args
    if (name === 'log_format') draft.rely('logFormat', `${name} ${first}`, directive)
    else if (name === 'stub_status') draft.rely('statistics', name, directive)
    else if (name === 'api') draft.rely('adminSocket', name, directive)
    else if (/^(access|error)_log$/.test(name) && !/^(off|\/dev\/null)$/.test(first))
      draft.relyOnLog(`${name} ${first}`, directive)
  }
}

/** @returns what is wrong, if the file cannot be read */
export function importNginx(text: string, files: Files = noFiles): Draft | Message {
  const dump = readDump(text)
  if (dump !== undefined && !('main' in dump)) return dump
  const includes = dump?.includes ?? files
  const read = readDirectives(dump?.main.text ?? text, dump?.main.path, includes.environment)
  if (!Array.isArray(read)) return read
  const draft = new Draft()
  const directives = withIncludes(read, includes, draft)
  noteUnsetEnvironment(directives, draft)
  for (const directive of descendants(directives).filter(logsToSyslog)) readSyslog(directive, draft)
  noteReliances(directives, draft)
  const isFragment = !directives.some(({ name }) => /^(http|stream|server)$/.test(name))
  const location = directives.find(({ name }) => name === 'location')
  if (isFragment && location !== undefined) readHttp(inServer(directives, location, draft), files, draft)
  else if (directives.some(isStreamServer)) readStream(directives, draft)
  else if (directives.some(({ name }) => name === 'server' || name === 'upstream')) readHttp(directives, files, draft)
  else readMain(directives, files, draft)
  draft.notes.sort((a, b) => (a.file ?? '').localeCompare(b.file ?? '') || a.line - b.line)
  return draft
}
