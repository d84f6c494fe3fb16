/** Writes the tree as a tar archive, with scripts that install, upgrade and remove it. */
import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { architecture } from '../build/architecture.ts'
import { productPath } from '../build/bundle.ts'
import { run } from '../build/programs.ts'
import { epochOf } from '../build/release.ts'
import { dataDirectory } from '../deb/contents.ts'
import type { PackageJob } from './format.ts'
import { activate, createUser, disable, enable, reload, stop } from './scripts.ts'
import { ownedPaths, put } from './tree.ts'

const preamble = (purpose: string): string => `#!/bin/sh
# ${purpose}
set -eu
umask 022
PATH=/usr/sbin:/usr/bin:/sbin:/bin
paths="${ownedPaths.join(' ')}"
fail() { echo "error: $1" >&2; exit 1; }
[ $# = 0 ] || fail "this script takes no arguments. ${purpose}"
[ "$(id -u)" = 0 ] || fail "run this script as root."
if dpkg-query --search /usr/bin/haechi >/dev/null 2>&1 || rpm --query haechi >/dev/null 2>&1; then
  fail "the package haechi is installed. Upgrade or remove it with the package manager."
fi`

const install = `${preamble('It installs or upgrades Haechi below /usr.')}
[ ! -L /usr/bin/haechi ] || fail "/usr/bin/haechi is a link to another installation, such as npm's. Remove that first."
cd "$(dirname "$0")"

# Everything is copied and tried first, so that a full disk or an unsuitable host leaves the installed version alone.
discard() { for path in $paths; do rm -rf "/$path.haechi-new"; done; }
discard
trap discard EXIT
for path in $paths; do
  mkdir -p "$(dirname "/$path")"
  cp -R "$path" "/$path.haechi-new" || fail "$path could not be copied. Nothing was changed."
  chmod -R u=rwX,go=rX "/$path.haechi-new"
done
/${productPath}.haechi-new/bin/node /${productPath}.haechi-new/node/cli/main.js --version >/dev/null ||
  fail "this build does not run here. It needs ${architecture.name}, libatomic, and glibc 2.28 and libstdc++ 8 or later. Nothing was changed."
${createUser}
[ -d /etc/haechi ] || install -d -m 0700 /etc/haechi
sync -f /${productPath}.haechi-new

if [ -e /usr/bin/haechi ]; then is_upgrade=true; else is_upgrade=false; fi
for path in $paths; do
  rm -rf "/$path.haechi-old"
  if [ -d "/$path" ]; then mv -T "/$path" "/$path.haechi-old"; fi
  mv -fT "/$path.haechi-new" "/$path"
  # Under SELinux, the service's domain depends on the label of its program.
  if command -v restorecon >/dev/null; then restorecon -R "/$path" || true; fi
done
for path in $paths; do rm -rf "/$path.haechi-old"; done
if ! $is_upgrade; then ${enable}; fi
${activate}
`

const uninstall = `${preamble('It removes Haechi, and keeps its data.')}
${stop}
${disable}
for path in $paths; do rm -rf "/$path"; done
${reload}
echo "Haechi is removed. Its data and keys are still in ${dataDirectory} and /etc/haechi."
`

export async function writeTar({ tree, release, output, fast }: PackageJob): Promise<string> {
  await put(join(tree, 'install.sh'), install, 0o755)
  await put(join(tree, productPath, 'uninstall.sh'), uninstall, 0o755)
  const name = `haechi-${release.version}`
  await rename(tree, join(dirname(tree), name))
  const file = join(output, `${name}-linux-${architecture.name}.tar.gz`)
  const reproducible = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', `--mtime=@${epochOf(release)}`]
  await run('tar', ['-cf', file, '-I', `gzip -n${fast ? 1 : 6}`, ...reproducible, '-C', dirname(tree), name])
  return file
}
