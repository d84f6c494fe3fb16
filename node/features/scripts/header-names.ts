/** Which headers a script may change. */

export const token = /^[!#$%&'*+.^_`|~\w-]+$/
/** Framing, and what members trust because Haechi writes it. */
const reserved =
  /^(host|connection|keep-alive|te|proxy-connection|http2-settings|content-length|transfer-encoding|upgrade|expect|x-forwarded-(for|proto)|x-client-cert-(verified|subject|fingerprint)|x-haechi-who-answers)$/

/** One spelling for the names that a member may take for the same header. */
export const normalName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

export function isWritableHeader(name: string): boolean {
  return token.test(name) && !reserved.test(normalName(name))
}
