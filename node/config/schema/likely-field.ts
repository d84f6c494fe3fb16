/** Finds the field that the author of an unknown one has probably meant. It only words an error. Pure. */
import { fold, nearest } from '../values/suggest.ts'

interface ObjectSchema {
  readonly properties?: Readonly<Record<string, ObjectSchema>>
}

/** Names for the same thing, in Haechi's own objects and in other products. */
const synonyms: readonly (readonly string[])[] = [
  'servers members backends backend upstreams upstream targets to proxy_pass reverse_proxy',
  'hosts domains domain hostnames hostname server_name',
  'paths locations location',
  'certificate cert ssl tls https ssl_certificate',
  'static root files file_server',
  'respond return response',
  'persistence sticky affinity',
  'balance algorithm lb_policy',
  'healthCheck check',
  'accessLog log logging',
  'compression gzip encode',
  'maxRequestBodyBytes client_max_body_size maxBodySize',
].map((line) => line.split(' ').map(fold))

/** A shorter text is a part of too many names. */
const minPartLength = 4
const maxKeyLength = 63

/**
 * A name beside the unknown one, or the dotted path of a field one level deeper, such as `match.methods`.
 * @param given the object with the unknown field. The fields that it lacks are more likely.
 */
export function likelyField(key: string, { properties = {} }: ObjectSchema, given: object): string | undefined {
  if (key.length > maxKeyLength) return undefined
  const word = fold(key)
  const all = Object.keys(properties)
  const free = all.filter((name) => !Object.hasOwn(given, name))
  const names = [...free, ...all]
  const others = synonyms.find((group) => group.includes(word)) ?? []
  const owners = all.filter((name) => Object.hasOwn(properties[name]!.properties ?? {}, key))
  const contains = (whole: string, part: string): boolean => part.length >= minPartLength && whole.includes(part)
  return (
    names.find((name) => fold(name) === word) ??
    names.find((name) => others.includes(fold(name))) ??
    nearest(key, free) ??
    nearest(key, all) ??
    (owners.length === 1 ? `${owners[0]}.${key}` : undefined) ??
    names.find((name) => contains(word, fold(name)) || contains(fold(name), word)) ??
    names.find((name) => nearest(key, name.split(/(?=[A-Z])/)) !== undefined)
  )
}
