/** The product's version, from package.json. */
import { atStartup } from '../../base/disk/startup.ts'

const manifest = JSON.parse(
  atStartup((fs) => fs.readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')),
) as { version: string }

export const version = manifest.version
