/** The formats of password hashes that Basic authentication accepts (crypt(5), and Apache's apr1). Pure. */

const formats: readonly RegExp[] = [
  // bcrypt, up to cost 14: each further step doubles a time that is about a second already.
  /^(\$2[aby]\$(?:0[4-9]|1[0-4])\$)[./A-Za-z0-9]{53}$/,
  /^(\$(?:apr1|1)\$)[./A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}$/,
  /^(\$5\$(?:rounds=[1-9][0-9]{3,5}\$)?)[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{43}$/,
  /^(\$6\$(?:rounds=[1-9][0-9]{3,5}\$)?)[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{86}$/,
  // yescrypt, up to cost 7 (64 MiB).
  /^(\$y\$j(?:[78]5|[7-9AB]T)\$)[./A-Za-z0-9]{1,86}\$[./A-Za-z0-9]{43}$/,
]

/** The part of a hash that names its method and cost; undefined: the hash is not accepted. */
export function hashMethodOf(hash: string): string | undefined {
  return formats.map((format) => format.exec(hash)?.[1]).find((method) => method !== undefined)
}
