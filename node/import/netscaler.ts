/** Recognizes a NetScaler ns.conf, so that it is refused by name and not read as another format. */
export function isNetScaler(text: string): boolean {
  return /^(?:#NS\d+\.\d+ Build |(?:add|bind) (?:lb|cs|vpn) vserver |set ns config |add ns ip |enable ns feature )/m.test(
    text,
  )
}
