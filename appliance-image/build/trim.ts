/**
 * What of Debian's packages stays out of the appliance.
 * Copyright files stay: they are the licences that come with the programs.
 */
import { architecture } from './architecture.ts'

/** Options for dpkg: these files are never unpacked. */
export const unwantedFiles: readonly string[] = [
  'path-exclude=/usr/share/man/*',
  'path-exclude=/usr/share/info/*',
  'path-exclude=/usr/share/locale/*',
  'path-exclude=/usr/share/doc/*',
  'path-include=/usr/share/doc/*/copyright',
  'path-exclude=/usr/share/lintian/*',
  'path-exclude=/usr/share/bug/*',
  'path-exclude=/usr/share/bash-completion/*',
  'path-exclude=/usr/share/zsh/*',
  'path-exclude=/usr/share/grub/*',
  'path-exclude=/usr/lib/grub/*',
  `path-exclude=/usr/lib/${architecture.triplet}/gconv/*`,
  'path-exclude=/lib/udev/hwdb.d/*',
  'path-exclude=/usr/lib/udev/hwdb.d/*',
]

/** Removed when the initramfs has been made: nobody installs packages or makes an initramfs on a read-only root. */
export const leftovers: readonly string[] = [
  'boot/System.map-*',
  'boot/config-*',
  'boot/initrd.img-*', // The kernel package's own
  'etc/apt',
  'etc/cron.*',
  'etc/initramfs-tools',
  'etc/grub.d',
  'etc/kernel',
  'etc/machine-id',
  'etc/hostname',
  'etc/resolv.conf',
  'etc/ssh/ssh_host_*',
  'etc/*-',
  'initrd.img*',
  'vmlinuz*',
  'usr/bin/apt*',
  'usr/bin/dpkg*',
  'usr/bin/grub-fstest',
  'usr/bin/grub-m*',
  'usr/bin/grub-render-label',
  'usr/bin/grub-script-check',
  'usr/bin/grub-syslinux2cfg',
  'usr/bin/perl*',
  'usr/lib/apt',
  'usr/lib/dpkg',
  `usr/lib/${architecture.triplet}/libapt*`,
  `usr/lib/${architecture.triplet}/perl-base`,
  'usr/sbin/grub-*',
  'usr/sbin/*initramfs*',
  'usr/share/initramfs-tools',
  'usr/share/keyrings',
  'usr/share/perl*',
  'usr/share/polkit-1',
  'var',
]

/** Kernel modules that a load balancer can meet on a hypervisor or a server; everything else stays out. Folders below `kernel/`. */
const wantedModules: readonly string[] = [
  'arch',
  'block',
  'crypto',
  'lib',
  'fs/crypto',
  'fs/ext4',
  'fs/fat',
  'fs/isofs',
  'fs/jbd2',
  'fs/mbcache.ko',
  'fs/nls',
  'fs/squashfs',
  'fs/efivarfs',
  'fs/pstore',
  'fs/autofs',
  'fs/configfs',
  'fs/fuse',
  'fs/overlayfs',
  'net/8021q',
  'net/802',
  'net/bridge',
  'net/core',
  'net/ipv4',
  'net/ipv6',
  'net/llc',
  'net/netfilter',
  'net/packet',
  'net/sched',
  'net/tls',
  'net/unix',
  'net/vmw_vsock',
  'drivers/acpi',
  'drivers/ata',
  'drivers/block',
  'drivers/bus',
  'drivers/cdrom',
  'drivers/char/hw_random',
  'drivers/char/ipmi',
  'drivers/char/tpm',
  'drivers/dca',
  'drivers/dma',
  'drivers/firmware',
  'drivers/hid/hid-generic.ko',
  'drivers/hid/hid-hyperv.ko',
  'drivers/hid/hid.ko',
  'drivers/hid/usbhid',
  'drivers/hv',
  'drivers/i2c',
  'drivers/input',
  'drivers/md',
  'drivers/message/fusion',
  'drivers/mfd',
  'drivers/misc/vmw_balloon.ko',
  'drivers/misc/vmw_vmci',
  'drivers/mmc',
  'drivers/net/bonding',
  'drivers/net/dummy.ko',
  'drivers/net/ethernet',
  'drivers/net/hyperv',
  'drivers/net/macvlan.ko',
  'drivers/net/mdio',
  'drivers/net/mii.ko',
  'drivers/net/net_failover.ko',
  'drivers/net/phy',
  'drivers/net/team',
  'drivers/net/usb',
  'drivers/net/veth.ko',
  'drivers/net/virtio_net.ko',
  'drivers/net/vmxnet3',
  'drivers/net/xen-netfront.ko',
  'drivers/nvme',
  'drivers/pci',
  'drivers/pinctrl',
  'drivers/ptp',
  'drivers/pps',
  'drivers/rtc',
  'drivers/scsi',
  'drivers/thermal',
  'drivers/tty',
  'drivers/usb/common',
  'drivers/usb/core',
  'drivers/usb/host',
  'drivers/usb/storage',
  'drivers/virtio',
  'drivers/watchdog',
  'drivers/xen',
]

/** Whether the module at `path`, relative to `kernel/`, is wanted for itself. */
export function keepsModule(path: string): boolean {
  return wantedModules.some((wanted) => path === wanted || path.startsWith(`${wanted}/`))
}

/** The modules that stay, relative to `kernel/`: what is wanted, and what that cannot be loaded without. `dependencies`: `modules.dep`, of all modules. */
export function keptModules(dependencies: string): ReadonlySet<string> {
  const kept = new Set<string>()
  for (const line of dependencies.split('\n')) {
    // The list of a module has also what its dependencies need.
    const [module = '', ...needed] = line.split(/:? /).map((path) => path.replace(/^kernel\/|:$/g, ''))
    if (module !== '' && keepsModule(module)) for (const path of [module, ...needed]) kept.add(path)
  }
  return kept
}

/** Controllers that the system may start from: they have to be in the initramfs. */
export const startModules: readonly string[] = [
  'ahci', 'ata_piix', 'ata_generic', 'nvme', 'vmd', 'sd_mod', 'sr_mod', 'isofs', 'vfat', 'nls_cp437', 'nls_ascii', 'nls_iso8859_1',
  'virtio_pci', 'virtio_blk', 'virtio_scsi', 'virtio_mmio',
  'mptspi', 'mptsas', 'vmw_pvscsi', 'hv_vmbus', 'hv_storvsc', 'xen_blkfront',
  'megaraid_sas', 'mpt3sas', 'mpi3mr', 'hpsa', 'smartpqi', 'aacraid', 'arcmsr', 'isci',
  'xhci_pci', 'ehci_pci', 'ohci_pci', 'uhci_hcd', 'usb_storage', 'uas', 'usbhid', 'hid_generic', 'hid_hyperv', 'hyperv_keyboard',
  'mmc_block', 'sdhci_pci', 'sdhci_acpi', 'atkbd', 'i8042',
]
