/** Where the build reads and writes. */
import { fileURLToPath } from 'node:url'
import { architecture } from './architecture.ts'

/** The repository. */
export const repository = fileURLToPath(new URL('../../', import.meta.url))
export const imageFolder = `${repository}appliance-image/`
/** The versions of Debian's packages. A security rebuild has a file of its own. */
export const lockFile = process.env['HAECHI_IMAGE_LOCK'] ?? `${imageFolder}${architecture.lockFile}`
export const runtimePackage = `node-linux-${process.arch}`
/** The Node.js that is shipped. A security rebuild may have a newer one than the pin. */
export const runtimeFolder = process.env['HAECHI_IMAGE_RUNTIME'] ?? `${repository}node_modules/${runtimePackage}`

/** Images, bundles, checksums; not in git. */
export const outputFolder = process.env['HAECHI_IMAGE_OUTPUT'] ?? `${imageFolder}dist`
/** Safe to delete. Outside the sources, because type checks and searches would read the file systems in it. */
export const cacheFolder = process.env['HAECHI_IMAGE_CACHE'] ?? `${repository}.haechi/image-cache`
/** Private keys of a development machine; not in git. */
export const keyFolder = process.env['HAECHI_IMAGE_KEYS'] ?? `${repository}.haechi/image-keys`
