/** Makes UCS archives for tests. */
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { pack } from 'tar-stream'

export const storePath = 'var/tmp/filestore_temp/files_d/Common_d'

export async function makeUcs(files: Readonly<Record<string, string | { link: string }>>): Promise<Buffer> {
  const tar = pack()
  for (const [name, content] of Object.entries(files)) {
    if (typeof content === 'string') tar.entry({ name }, content)
    else tar.entry({ name, type: 'symlink', linkname: content.link })
  }
  tar.finalize()
  return gzipSync(await buffer(tar))
}

/** An HTTP virtual server with a pool of its own. */
export function virtualServer(name: string, destination: string, more = '', profile = ''): string {
  return `ltm pool ${name}_pool {
    members { /Common/127.0.0.11:9000 { address 127.0.0.11 } }
}
ltm virtual ${name} {
    destination /Common/${destination}
    ip-protocol tcp
    mask 255.255.255.255
    pool ${name}_pool
    profiles { /Common/http { } /Common/tcp { } ${profile} }
    source-address-translation { type automap }
    ${more}
}
`
}

/** An archive with /Common/secure, which has TLS, and `partition` as the file of the partition Shop. */
export function siteUcs(certificate: string, key: string, partition: string): Promise<Buffer> {
  return makeUcs({
    'config/bigip.conf': `ltm profile client-ssl /Common/site {
    cert-key-chain { site {
        cert /Common/site.crt
        key /Common/site.key
    } }
    defaults-from /Common/clientssl
}
${virtualServer('/Common/secure', '127.48.0.1:443', '', '/Common/site { context clientside }')}`,
    'config/partitions/Shop/bigip.conf': partition,
    [`${storePath}/certificate_d/:Common:site.crt_100_1`]: certificate,
    [`${storePath}/certificate_key_d/:Common:site.key_101_1`]: key,
  })
}
