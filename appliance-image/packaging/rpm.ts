/** Writes the tree as an RPM package, for RHEL and its rebuilds. */
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { architecture } from '../build/architecture.ts'
import { run } from '../build/programs.ts'
import { epochOf } from '../build/release.ts'
import { description, type PackageJob, packageVersion, summary } from './format.ts'
import { activate, createUser, disable, enable, reload, stop } from './scripts.ts'
import { ownedPaths } from './tree.ts'

/** A scriptlet's `$1` is the number of versions that will be installed when its step has ended. */
const specFile = (version: string): string => `Name: haechi
Version: ${version}
Release: 1
Summary: ${summary}
License: Apache-2.0
AutoReqProv: no
Requires: glibc >= 2.28, libatomic, libgcc >= 8, libstdc++ >= 8, util-linux
Requires(pre): coreutils, shadow-utils
Recommends: iputils, libbpf, nftables, openssh-clients, systemd, tcpdump, traceroute

%description
${description}

%pre
set -e
${createUser}

%post
set -e
if [ "$1" = 1 ]; then ${enable}; fi
${activate}

%preun
set -e
[ "$1" = 0 ] || exit 0
${stop}
${disable}

%postun
${reload}

%files
%defattr(-,root,root,-)
%dir /etc/haechi
${ownedPaths.map((path) => `/${path}`).join('\n')}
`

export async function writeRpm({ tree, release, output, fast }: PackageJob): Promise<string> {
  const version = packageVersion(release.version)
  const name = `haechi-${version}-1.${architecture.triplet.split('-')[0]}.rpm`
  const spec = join(dirname(tree), 'haechi.spec')
  await writeFile(spec, specFile(version))
  const macros = [
    `_topdir ${dirname(tree)}`,
    `_rpmdir ${output}`,
    `_rpmfilename ${name}`,
    `_binary_payload ${fast ? 'w0.gzdio' : 'w3.xzdio'}`,
    // These links would conflict with another package that has the same Node.js.
    '_build_id_links none',
    '_buildhost localhost',
    'use_source_date_epoch_as_buildtime 1',
    'clamp_mtime_to_source_date_epoch 1',
  ]
  await run('rpmbuild', ['-bb', `--buildroot=${tree}`, ...macros.flatMap((macro) => ['--define', macro]), spec], {
    env: { SOURCE_DATE_EPOCH: String(epochOf(release)) },
  })
  return join(output, name)
}
