/** The notice that tells a recipient of the image where to get the source of its Debian packages. Pure. */
import type { Release } from './release.ts'

/** The `dpkg-query` format for `sourceOffer`. The last two fields name code of other packages that is built in. */
export const sourceQueryFormat = '${source:Package} (= ${source:Version}), ${Built-Using}, ${Static-Built-Using}\n'

/** @param queried the output of `dpkg-query` in `sourceQueryFormat` */
export function sourceOffer({ version, revision }: Release, queried: string): string {
  const lines = [...queried.matchAll(/([^\s,]+) \(= ([^)]+)\)/g)].map(
    ([, name, used]) => `${name}=${used} https://snapshot.debian.org/package/${name}/${encodeURIComponent(used!)}/`,
  )
  return `Source code of the Haechi ${version} appliance

The image contains programs from Debian. Many are under the GNU GPL or LGPL, which give you the right to their source
code. Their terms are in /usr/share/doc/*/copyright and /usr/share/common-licenses.

The list below names each Debian source package with its exact version, and its address in Debian's archive of all
versions. Firmware has no source code. The image's build patches none of these programs. Its scripts are in the folder
appliance-image of Haechi's source, at commit ${revision}.

If you pass the image on, these licences oblige you to make the source available too. To download it, run this on
Debian 13 with deb-src entries (main and non-free-firmware) for trixie, trixie-updates and trixie-security, and for
bookworm, from which the BIOS boot loader comes:

    grep -o '^[^ ]*=[^ ]*' THIS-FILE | xargs -n 1 apt-get source --download-only --only-source

Mirrors drop old versions. Get those from the addresses below.

${[...new Set(lines)].toSorted().join('\n')}
`
}
