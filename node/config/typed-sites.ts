/** The short forms of a site's `servers` and `listen`, in both directions. Pure. */
import { addressMessages } from '../../messages/en/address.ts'
import type { ProblemList } from './schema/complete.ts'
import { freeName } from './sites/route-hosts.ts'
import { readAddress } from './values/address.ts'
import { sameValue } from './values/compare.ts'
import { isFields, without, type Fields } from './values/fields.ts'
import { readServer, serverName, serverText, type Server } from './values/server-url.ts'

const listOf = (value: unknown): unknown => (typeof value === 'string' ? value.split(/[\s,]+/).filter(Boolean) : value)

/** Whether a site or path, as typed, has TLS to its servers. */
const hasTls = ({ serverTls }: Fields): boolean =>
  serverTls === true || (isFields(serverTls) && serverTls['enabled'] !== false)

/**
 * A site, path or canary with members in place of the texts in `servers`. HTTPS servers turn `serverTls` on.
 * @param site of a canary, whose servers have its scheme
 */
export function withTypedServers(owner: Fields, field: string, refused: ProblemList, site?: Fields): Fields {
  const typed = listOf(owner['servers'])
  if (!Array.isArray(typed) || !typed.some((item) => typeof item === 'string')) return owner
  const settings = site ?? owner
  const isKnown = settings['serverTls'] !== undefined || site?.['servers'] !== undefined
  const usual = isKnown ? (hasTls(settings) ? 'https' : 'http') : undefined
  const names = new Set(typed.filter(isFields).map(({ name }) => String(name)))
  let scheme = usual
  const servers = typed.map((item: unknown, at) => {
    if (typeof item !== 'string') return item
    const server = readServer(item, usual)
    if ('code' in server) return refused.add(`${field}/servers/${at}`, server) ?? item
    // The scheme would have no effect, and the requests could go out in clear.
    if (!isKnown && site !== undefined && 'path' in site && /^\s*https:/i.test(item))
      refused.add(`${field}/servers/${at}`, addressMessages.canaryScheme())
    else if ((scheme ??= server.scheme) !== server.scheme)
      refused.add(`${field}/servers/${at}`, addressMessages.mixedSchemes())
    const name = freeName(serverName(server), names)
    names.add(name)
    return { name, address: server.address, port: server.port }
  })
  return { ...owner, servers, ...(scheme === 'https' && !isKnown && site === undefined && { serverTls: {} }) }
}

/** An entry of `listen` that is only the name of a VIP, or an address. */
export function typedListen(text: string): Fields {
  const bare = text.trim().replace(/^\[(.*)\]$/, '$1')
  return readAddress(bare).ok || /[.:]/.test(bare) ? { address: bare } : { vip: bare }
}

function withShortServers(owner: Fields, scheme: Server['scheme']): Fields {
  if (!Array.isArray(owner['servers'])) return owner
  const servers = (owner['servers'] as Fields[]).map((member) => {
    const server = { scheme, port: 0, ...member } as Server
    const isPlain = sameValue(without(member, 'address', 'port'), { name: serverName(server) })
    return isPlain && sameValue(readServer(serverText(server)), without(server, 'name')) ? serverText(server) : member
  })
  const saysTls = scheme === 'https' && servers.some((server) => typeof server === 'string')
  return { ...(saysTls && sameValue(owner['serverTls'], {}) ? without(owner, 'serverTls') : owner), servers }
}

/** A site without its defaults, as people write it. `validateInput` reads it as the same site. */
export function shortSite(site: Fields): Fields {
  const short = (owner: Fields): Fields => {
    const { canary } = owner as { canary?: Fields }
    const scheme = hasTls(owner) ? 'https' : 'http'
    return { ...withShortServers(owner, scheme), ...(canary && { canary: withShortServers(canary, scheme) }) }
  }
  const { paths, listen } = site as { paths?: Fields[]; listen?: Fields[] }
  const isPlace = (item: Fields): boolean => Object.keys(item).length === 1 && !('listener' in item)
  return {
    ...short(site),
    ...(listen && { listen: listen.map((item) => (isPlace(item) && (item['vip'] ?? item['address'])) || item) }),
    ...(paths && { paths: paths.map(short) }),
  }
}
