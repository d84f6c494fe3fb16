/** The ssh keys of meta-data and of a cloud-config, as lines of authorized_keys with all their options. Pure. */

/** What clouds hand out as a key pair and sshd cannot use: a DSA key, or the certificate for a Windows machine. */
const unusable = /^(?:ssh-dss [^\n]*|-----BEGIN CERTIFICATE-----[\sA-Za-z0-9+/=]*-----END CERTIFICATE-----)$/

/**
 * Undefined when `value` names no key. Text that is no key stays in the result, so that the seed is rejected: it may
 * be the options of the next key, split off at a comma or a line break, and skipping it would lift the restriction.
 */
export function readCloudKeys(value: unknown, notices: string[]): string[] | undefined {
  const entries = Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [value]
  const texts = entries.flatMap(textsOf).map((text) => text.trim())
  const usable = texts.filter((text) => !unusable.test(text))
  if (usable.length < texts.length) notices.push('skipped DSA keys and X.509 certificates among the ssh keys')
  const lines = usable.flatMap((text) => text.split(/[\r\n]+/)).map((line) => line.trim())
  return texts.length === 0 ? undefined : lines.filter((line) => line !== '' && !line.startsWith('#'))
}

function textsOf(entry: unknown): string[] {
  if (typeof entry === 'string') return [entry]
  if (!isObject(entry)) return []
  return Object.entries(entry).flatMap(([name, value]) => {
    // Proxmox does not quote keys, so YAML reads a line with ": " in an option or in its comment as an object.
    if (/="|AAAA/.test(name)) return [`${name}: ${String(value ?? '')}`]
    // OpenStack and EC2 wrap some keys: {"openssh-key": "…"}.
    return typeof value === 'string' ? [value] : []
  })
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
