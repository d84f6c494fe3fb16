/** Configuration and bundle manifest for RAUC, which writes updates into the other slot. */
import { partition } from '../boot/layout.ts'
import { architecture } from './architecture.ts'
import type { Release } from './release.ts'

/** RAUC installs a bundle only on a machine with the same compatible string. */
const compatible = `haechi-${architecture.name}`

export const slotImageName = 'root.img'

/** /etc/rauc/system.conf */
export const raucConfiguration = `[system]
compatible=${compatible}
bootloader=grub
grubenv=/boot/efi/grubenv
mountprefix=/run/rauc
statusfile=/data/appliance/rauc.status
bundle-formats=verity

[keyring]
path=/etc/rauc/keyring.pem
# A machine without time servers may have any date.
use-bundle-signing-time=true
# The agent's keyring has only the signer's certificate, not its issuers.
allow-partial-chain=true
# The default purpose is S/MIME, which rejects a code-signing certificate.
check-purpose=any

[slot.rootfs.0]
device=/dev/disk/by-partuuid/${partition('root-a').uuid}
type=raw
bootname=A

[slot.rootfs.1]
device=/dev/disk/by-partuuid/${partition('root-b').uuid}
type=raw
bootname=B
`

/** manifest.raucm of a bundle. */
export function bundleManifest({ version, revision, built }: Release): string {
  return `[update]
compatible=${compatible}
version=${version}
description=Haechi ${version}
build=${built} ${revision}

[bundle]
format=verity

[image.rootfs]
filename=${slotImageName}
`
}
