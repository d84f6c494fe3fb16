/** Lines of an authorized_keys file, as sshd(8) describes them: options, key type, key, comment. Pure. */

const keyType =
  String.raw`ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(?:256|384|521)|` +
  String.raw`sk-ssh-ed25519@openssh\.com|sk-ecdsa-sha2-nistp256@openssh\.com`
/** sshd ignores a line with an option that it does not know, so the names need no check here. */
const option = String.raw`[A-Za-z][A-Za-z0-9-]*(?:="(?:\\"|\\(?!")|[^"\\\p{Cc}])*")?`
const keyLine = new RegExp(
  String.raw`^(?:(?!(?:${keyType}) )(${option}(?:,${option})*) +)?(?:${keyType}) ([A-Za-z0-9+/]{40,})={0,3}` +
    String.raw`(?: [^\p{Cc}]*)?$`,
  'u',
)

export interface AuthorizedKey {
  /** Such as `from="10.0.0.0/8",no-pty`; empty: the key is not restricted. */
  readonly options: string
  /** Base64 without padding. */
  readonly key: string
}

/** Undefined when the line is not a public key of a supported type. */
export function readAuthorizedKey(line: string): AuthorizedKey | undefined {
  const match = keyLine.exec(line)
  return match === null ? undefined : { options: match[1] ?? '', key: match[2]! }
}
