/** Writes the tree as a Debian package. */
import { chmod, lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { architecture } from '../build/architecture.ts'
import { run } from '../build/programs.ts'
import { epochOf } from '../build/release.ts'
import { description, type PackageJob, packageVersion, summary } from './format.ts'
import { activate, createUser, purge, reload, services, stop } from './scripts.ts'
import { put } from './tree.ts'

const controlFile = (version: string, installedBytes: number): string => `Package: haechi
Version: ${version}
Architecture: ${architecture.name}
Maintainer: Haechi maintainers <haechi@localhost>
Installed-Size: ${Math.ceil(installedBytes / 1024)}
Depends: init-system-helpers, kmod, libatomic1, libc6 (>= 2.28), libgcc-s1 | libgcc1, libstdc++6 (>= 8), passwd, util-linux
Recommends: iputils-ping, libbpf1 (>= 1:1.1), libmodsecurity3t64 | libmodsecurity3, modsecurity-crs, nftables, openssh-client, systemd, tcpdump, traceroute
Suggests: bird2, chrony | systemd-timesyncd, snmpd
Section: net
Priority: optional
Description: ${summary}
${description.replaceAll(/^/gm, ' ')}
`

const scripts = {
  postinst: `[ "$1" = configure ] || exit 0
${createUser}
for unit in ${services}; do deb-systemd-helper enable "$unit" >/dev/null; done
${activate}`,
  prerm: `[ "$1" = remove ] || exit 0
${stop}`,
  postrm: `${reload}
[ "$1" = purge ] || exit 0
${purge}`,
}

export async function writeDeb({ tree, release, output, fast }: PackageJob): Promise<string> {
  const version = packageVersion(release.version)
  await put(join(tree, 'DEBIAN/control'), controlFile(version, await bytesBelow(tree)))
  await chmod(join(tree, 'DEBIAN'), 0o755)
  for (const [name, text] of Object.entries(scripts))
    await put(join(tree, 'DEBIAN', name), `#!/bin/sh\nset -e\n${text}\n`, 0o755)
  const file = join(output, `haechi_${version}_${architecture.name}.deb`)
  await run('dpkg-deb', ['--root-owner-group', ...(fast ? ['-Znone'] : ['-Zxz', '-z3']), '--build', tree, file], {
    env: { SOURCE_DATE_EPOCH: String(epochOf(release)) },
  })
  return file
}

async function bytesBelow(path: string): Promise<number> {
  const stats = await lstat(path)
  if (!stats.isDirectory()) return stats.size
  const sizes = await Promise.all((await readdir(path)).map((name) => bytesBelow(join(path, name))))
  return sizes.reduce((sum, size) => sum + size, 0)
}
