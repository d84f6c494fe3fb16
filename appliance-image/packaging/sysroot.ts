/** Makes the build machine's compiler use the headers and libraries of glibc 2.28. */
import { existsSync } from 'node:fs'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { architecture } from '../build/architecture.ts'
import { BuildFailure } from '../build/programs.ts'

/** A conda environment with conda-forge's sysroot. */
export const glibcPrefix: string = process.env['HAECHI_GLIBC'] ?? '/opt/glibc-2.28'
export const sysroot: string = join(glibcPrefix, architecture.triplet.replace('-', '-conda-'), 'sysroot')

/** The sysroot's kernel headers predate io_uring, and it has no HTTP/3 libraries. */
const hostHeaders = ['linux', 'asm-generic', `${architecture.triplet}/asm`, 'ngtcp2', 'nghttp3']

/** glibc 2.28 lacks two socket options of linux/udp.h, and three functions that the compiler's C++ headers expect. */
const prelude = `#define UDP_SEGMENT 103
#define UDP_GRO 104
#ifdef __cplusplus
#include <bits/c++config.h>
#undef _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT
#undef _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK
#undef _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK
#endif
`

/** The compiler's static C++ runtime needs a newer glibc, so the addons share the one that Node.js loads. */
const libraries = ['-nodefaultlibs', '-Wl,--as-needed', '-l:libstdc++.so.6', '-lpthread', '-lm', '-lc', '-lgcc']

/** Calls `build` with the flags for compiling and linking. They are valid until it has finished. */
export async function withSysroot(build: (flags: readonly string[]) => Promise<void>): Promise<void> {
  if (!existsSync(sysroot)) {
    const name = `sysroot_linux-${architecture.name === 'arm64' ? 'aarch64' : '64'}=2.28`
    throw new BuildFailure(
      `glibc 2.28 is missing. Install it: micromamba create -p ${glibcPrefix} -c conda-forge ${name}`,
    )
  }
  const folder = await mkdtemp(join(tmpdir(), 'haechi-headers-'))
  try {
    for (const name of hostHeaders) await symlink(join('/usr/include', name), join(folder, basename(name)))
    await writeFile(join(folder, 'prelude.h'), prelude)
    const headers = [`--sysroot=${sysroot}`, '-isystem', folder, '-include', 'prelude.h']
    const paths = [`-B${sysroot}/usr/lib64`, `-L${sysroot}/usr/lib64`, '-Wl,-rpath,$ORIGIN']
    await build([...headers, ...paths, ...libraries])
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
