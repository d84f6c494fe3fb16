/** The packages contain the build machine's ngtcp2 and nghttp3, because few distributions have recent versions. */
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { architecture } from '../build/architecture.ts'
import { licenceFolder } from '../build/licences.ts'
import type { Material } from '../build/materials.ts'
import { run } from '../build/programs.ts'

const libraries = [
  { name: 'libngtcp2-16', file: 'libngtcp2.so.16' },
  { name: 'libnghttp3-9', file: 'libnghttp3.so.9' },
] as const

/** Copies the libraries beside the addon, and their licences to the product's others. */
export async function addHttp3Libraries(product: string): Promise<void> {
  for (const { name, file } of libraries) {
    await copyFile(
      join('/usr/lib', architecture.triplet, file),
      join(product, 'node/traffic/proxy/transport/quic', file),
    )
    await copyFile(`/usr/share/doc/${name}/copyright`, join(product, licenceFolder, `${name}.txt`))
  }
}

export function http3Materials(): Promise<Material[]> {
  return Promise.all(
    libraries.map(async ({ name }) => {
      const version = await run('dpkg-query', ['--show', '--showformat=${Version}', name])
      return { name, version, licence: 'MIT', purl: `pkg:deb/debian/${name}@${encodeURIComponent(version)}` }
    }),
  )
}
