/**
 * Installs the package on a fresh Debian, bootstraps a cluster, checks the node's status, and purges the package.
 * In namespaces of its own: nothing is mounted, listens or stays outside.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Suite, writeSources } from '../build/apt-sources.ts'
import { BuildFailure, run, step } from '../build/programs.ts'
import { settingsPath } from './contents.ts'

/** Throws a `BuildFailure` for a release of Debian that the package is not for. */
export function suiteOf(name: string): Suite {
  if (name === 'bookworm' || name === 'trixie') return name
  throw new BuildFailure(`${name} is not a release that the package is for. Choose bookworm or trixie.`)
}

/** The shell script that runs in the fresh Debian. Every line must succeed. */
const inside = `set -eu
export HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin
haechi --version
systemd-analyze verify /lib/systemd/system/haechi.service /lib/systemd/system/haechi-join.service /lib/systemd/system/haechi-join-retry.service
mkdir -p /etc/haechi
sed -e 's/10.0.0.11/127.0.0.1/' -e 's/secret: ""$/secret: 5f1d7c3b9a80e2466f0c1b8d7e92a3c4/' /usr/share/doc/haechi/haechi.yaml > ${settingsPath}
join="/usr/lib/haechi/bin/node --disable-sigusr1 --disable-warning=ExperimentalWarning /usr/lib/haechi/appliance-image/deb/join.js"
$join order
as="setpriv --reuid=haechi --regid=haechi --clear-groups"
$as $join
$as haechi start --dir /var/lib/haechi > /tmp/node.log 2>&1 &
for attempt in $(seq 120); do haechi status --dir /var/lib/haechi > /tmp/status 2>&1 && break; sleep 1; done
grep -q node1 /tmp/status || { cat /tmp/status; tail -20 /tmp/node.log; exit 1; }
cat /tmp/status
kill $!; wait $! || true
dpkg --purge haechi
if [ -e /var/lib/haechi ] || [ -e /usr/lib/haechi ]; then echo "something is left"; exit 1; fi
`

/** Resolves with what was printed inside. Rejects with a `BuildFailure` that has its last lines. */
export async function tryPackage(file: string, suite: Suite): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'haechi-deb-'))
  const root = join(folder, 'root')
  try {
    await step(`Debian ${suite} with the package`, async () =>
      run('mmdebstrap', [
        '--mode=root',
        '--variant=minbase',
        '--format=directory',
        '--include=systemd',
        `--customize-hook=cp '${file}' "$1/haechi.deb"`,
        '--customize-hook=chroot "$1" apt-get install -y --no-install-recommends /haechi.deb',
        suite,
        root,
        ...(await writeSources(suite, folder)),
      ]),
    )
    await writeFile(join(root, 'try.sh'), inside)
    const prepare = `ip link set lo up; mount -t proc proc '${root}/proc'; mount --bind /dev '${root}/dev'; exec chroot '${root}' sh /try.sh`
    return await step(`a node on ${suite}`, () =>
      run('unshare', ['--mount', '--net', '--pid', '--fork', '--kill-child', 'sh', '-ec', prepare]),
    )
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
