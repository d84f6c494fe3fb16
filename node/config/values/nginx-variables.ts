/** The variables of nginx that have a counterpart in Haechi. Pure. */

/** Haechi's names, by those of nginx. */
export const nginxVariables: ReadonlyMap<string, string> = new Map(
  Object.entries({
    remote_addr: 'client_ip',
    binary_remote_addr: 'client_ip',
    proxy_protocol_addr: 'client_ip',
    remote_port: 'client_port',
    host: 'host',
    http_host: 'http_host',
    scheme: 'scheme',
    server_addr: 'server_ip',
    server_http_version: 'http_version',
    server_port: 'port',
    request_id: 'request_id',
    request_method: 'method',
    request_uri: 'request_uri',
    raw_request_uri: 'raw_request_uri',
    uri: 'decoded_path',
    document_uri: 'decoded_path',
    args: 'query',
    is_args: 'is_args',
    query_string: 'query',
    content_type: 'header.content-type',
    content_length: 'header.content-length',
    ssl_protocol: 'tls_version',
    ssl_server_name: 'tls_server_name',
    ssl_alpn_protocol: 'tls_alpn',
  }),
)

const families: Readonly<Record<string, string>> = { http: 'header', cookie: 'cookie', arg: 'query' }

/** The name that Haechi has for a variable of nginx, such as `header.user-agent` for `http_user_agent`. */
export function counterpartOf(name: string): string | undefined {
  const [, family, rest = ''] = /^(http|cookie|arg)_(\w+)$/.exec(name) ?? []
  const member = family === 'http' ? rest.replaceAll('_', '-') : rest
  return nginxVariables.get(name) ?? (family === undefined ? undefined : `${families[family]}.${member}`)
}
