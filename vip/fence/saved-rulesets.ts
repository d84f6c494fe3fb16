/** Warns when the firewall configuration that the host loads at boot contains Haechi's nftables tables. */
import { glob, readFile, stat } from 'node:fs/promises'
import { resolve } from 'node:path'

/** The files that nftables.service loads at boot on Debian and on Red Hat systems. */
const bootFiles: readonly string[] = ['/etc/nftables.conf', '/etc/sysconfig/nftables.conf']
/** Where nft looks for a relative `include`. */
const includeFolder = '/etc'
/** The check repeats, because an operator may save a ruleset while Haechi runs and must be warned before a reboot. */
const checkEveryMs = 600_000
const maxFiles = 64
/** Larger files are skipped: they are usually address lists, and searching them would delay lease renewals. */
const maxFileBytes = 2 << 20

/** Returns the files, among `files` and their includes, that define a Haechi nftables table. Skips unreadable ones. */
export async function filesWithOwnTables(files: readonly string[]): Promise<string[]> {
  const found: string[] = []
  const queue = new Set(files)
  for (const file of queue) {
    try {
      const facts = await stat(file)
      if (!facts.isFile() || facts.size > maxFileBytes) continue
      const text = await readFile(file, 'latin1')
      if (
        /^[ \t]*table \w+ haechi(-owned|-nat|-direct|-transparent|-bans|-active-\d+|-snmp-\S+|_stray|_bfd|_drain|_relay_\d+(-owned)?)? *\{/m.test(
          text,
        )
      )
        found.push(file)
      for (const [, pattern] of text.matchAll(/^[ \t]*include[ \t]+"([^"\n]+)"/gm)) {
        for await (const included of glob(resolve(includeFolder, pattern!))) {
          if (queue.size >= maxFiles) break
          queue.add(included)
        }
      }
    } catch {
      // Skip a file that cannot be read. Most hosts have only one of the two default nftables.conf files.
    }
  }
  return found
}

/** Checks now and periodically, and warns once per finding. Returns a function that stops the checks. */
export function watchSavedRulesets(warn: (message: string) => void, files = bootFiles): () => void {
  let reported: readonly string[] = []
  let busy = false
  const check = async (): Promise<void> => {
    // On a stalled disk, checks must not pile up in the thread pool.
    if (busy) return
    busy = true
    const found = await filesWithOwnTables(files)
    busy = false
    for (const file of found.filter((one) => !reported.includes(one))) {
      warn(
        `${file} contains nftables tables of Haechi. They can make nft reject the whole file, so that this host ` +
          'boots without its firewall: remove the tables whose names begin with "haechi" from the file',
      )
    }
    reported = found
  }
  void check()
  const timer = setInterval(() => void check(), checkEveryMs).unref()
  return () => clearInterval(timer)
}
