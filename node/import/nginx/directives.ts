/**
 * The reviewed lists of nginx directives that are not translated. A directive on none of them may be an access rule
 * of some module, so it locks what it applies to. Pure.
 */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { notTranslated } from '../draft/counterparts.ts'
import type { Draft } from '../draft/draft.ts'
import { descendants, nginxMs, type Directive } from './lines.ts'
import { logsToSyslog } from './syslog.ts'

const anyOf = (...names: readonly string[]): RegExp => new RegExp(`^(?:${names.join('|')})$`)

/** No effect on which request gets which response: processes, buffers, hash tables, logs of nginx itself. */
export const withoutEffect = anyOf(
  'user|pid|daemon|master_process|load_module|env|events|thread_pool|pcre_jit|lock_file|timer_resolution|worker_\\w+',
  'error_log|log_format|log_not_found|log_subrequest|rewrite_log|open_log_file_cache|limit_(req|conn)_log_level',
  'uninitialized_variable_warn|sendfile(_max_chunk)?|tcp_nopush|tcp_nodelay|aio(_write)?|directio|read_ahead',
  'server_tokens|\\w+_hash_(max|bucket)_size|\\w+_temp_path|open_file_cache\\w*|output_buffers|postpone_output',
  'proxy_(buffering|buffers|buffer_size|busy_buffers_size)',
  'grpc_(buffer_size|socket_\\w+|send_timeout)',
  'quic_(bpf|gso|retry|host_key|active_connection_id_limit)|http3_stream_buffer_size',
  'proxy_(max_temp_file_size|temp_file_write_size|send_timeout)|send_timeout|chunked_transfer_encoding',
  'client_(body|header)_buffer_size|client_body_in_(single_buffer|file_only)',
  '(connection|request)_pool_size|reset_timedout_connection|keepalive_(requests|time|disable)|lingering_\\w+',
  'ssl_(prefer_server_ciphers|session_cache|session_timeout|session_ticket_key|dhparam|buffer_size)',
  '(gzip|brotli|zstd)_buffers|gzip_vary|modsecurity_transaction_id|auth_jwt_key_cache',
  'resolver_timeout|preread_(timeout|buffer_size)|recursive_error_pages|msie_(padding|refresh)|proxy_protocol_timeout',
  '(proxy_)?send_lowat|directio_alignment|subrequest_output_buffer_size|keepalive_min_timeout|proxy_socket_\\w+',
  'ssl_(dyn_rec_\\w+|certificate_(cache|compression)|object_cache_inheritable|key_log|ocsp_cache|engine)',
  '(proxy|grpc)_ssl_(certificate_cache|key_log)|debug_points|working_directory|zone_sync\\w*',
)

/** Serving files, and gateways to other protocols. */
export const fileServing = anyOf(
  'root|alias|index|autoindex\\w*|random_index|disable_symlinks|etag|if_modified_since|max_ranges|empty_gif|mp4\\w*',
  'flv|dav_\\w+|create_full_put_path|(fastcgi|uwsgi|scgi|memcached)_\\w+',
  'fancyindex\\w*|passenger_\\w+|echo(_\\w+)?|min_delete_depth|hls\\w*',
)

export const cachingOrCompression = anyOf(
  'expires|proxy_cache\\w*|proxy_no_cache|proxy_store\\w*|(proxy|grpc)_ignore_headers|slice',
  'gzip\\w*|gunzip\\w*|brotli\\w*|zstd\\w*',
)

/** Features that are lost, and that are not access rules. */
export const harmlessLoss = anyOf(
  'auth_basic_user_file|auth_request_set|auth_delay|valid_referers|secure_link\\w*|modsecurity_rules\\w*',
  'large_client_header_buffers',
  'charset\\w*|source_charset|override_charset|sub_filter\\w*|ssi\\w*|add_(before|after)_body|add_trailer|userid\\w*',
  'stub_status|status_zone|vhost_traffic_status\\w*|mirror\\w*|limit_rate\\w*|proxy_(limit|upload|download)_rate',
  'http[23]_\\w+|quic_\\w+|geoip\\w*|health_check\\w*|match|otel_\\w+|more_(set|clear)_headers',
  'ssl_(stapling\\w*|ecdh_curve|early_data|password_file|handshake_timeout|alpn)',
  'proxy_(pass_trailers|force_ranges|next_upstream_timeout|half_close|requests|session_drop)',
  'grpc_next_upstream_timeout|(proxy|grpc)_ssl_(verify_depth|password_file)|limit_conn_status',
  '(content|log|init|init_worker|exit_worker)_by_lua\\w*|lua_\\w+',
  'js_(import|path|content|set|var|engine|shared_dict_zone|fetch_\\w+)|keyval(_zone)?|(ancient|modern)_browser\\w*',
  'subs_filter\\w*|addition_types|early_hints|http2_push\\w*|ssl_ct\\w*|pagespeed|image_filter\\w*',
  '(opentracing|opentelemetry|zipkin|jaeger|statsd|accounting)\\w*|(stream_)?server_traffic_status\\w*|check_status',
)

/** Modules that may refuse requests, and whose `off` is known to turn them off. */
const switches = anyOf('auth_\\w+|modsecurity|ssl_ocsp|app_protect_\\w+|testcookie|coraza')

/** The OpenSSL commands of `ssl_conf_command` that do not decide which peers are trusted. */
const tlsTuning = /^(Options|Ciphersuites|CipherString|Curves|Groups|SignatureAlgorithms|RecordPadding|NumTickets)$/i

/** Switches with the value at which nginx behaves as Haechi does. */
export const neutralValues = new Map([
  ['proxy_intercept_errors', 'off'],
  ['grpc_intercept_errors', 'off'],
  ['proxy_pass_request_headers', 'on'],
  ['proxy_pass_request_body', 'on'],
  ['merge_slashes', 'on'],
  ['underscores_in_headers', 'on'],
  ['ignore_invalid_headers', 'off'],
  ['port_in_redirect', 'on'],
  ['server_name_in_redirect', 'off'],
  ['absolute_redirect', 'on'],
])

/** What Haechi's compression and cache always do. */
const automatic = new Set(['gzip_proxied any', 'proxy_cache_revalidate on'])

const handlers = anyOf(
  '(fastcgi|uwsgi|scgi|memcached)_pass|passenger_enabled|content_by_lua\\w*|js_content|echo(_\\w+)?|empty_gif|hls',
  'stub_status|check_status|\\w+_status_display|ssi|image_filter|subs_filter|disable_symlinks|secure_link\\w*',
)

/** Whether nginx runs, edits or withholds the files of a block with this directive, so that they must not be served. */
export function isHandler({ name, args }: Directive): boolean {
  return handlers.test(name) && args[0] !== 'off'
}

/** Whether an untranslated directive may refuse requests. */
export function isGuard({ name, args }: Directive): boolean {
  const [first = ''] = args
  if (name.endsWith('ssl_conf_command')) return !tlsTuning.test(first)
  // `off` keeps the client's headers from the member.
  if (name === 'proxy_pass_request_headers') return first !== 'on'
  if ((first === 'off' && switches.test(name)) || name === 'resolver' || neutralValues.has(name)) return false
  return ![withoutEffect, fileServing, cachingOrCompression, harmlessLoss].some((list) => list.test(name))
}

/** Reports a directive that is not translated. */
export function report(directive: Directive, draft: Draft): void {
  const {
    name,
    args: [first],
  } = directive
  // An include that is still here has been reported with its cause, and so has a syslog server.
  if (name === 'include' || logsToSyslog(directive)) return
  const neutral = neutralValues.get(name) ?? 'off'
  if (name === 'send_timeout' && (nginxMs(first) ?? 0) > 60_000) {
    draft.note('skipped', directive, importsMessages.setByHand({ what: name, field: 'listeners[].clientIdleTimeout' }))
  } else if (withoutEffect.test(name) || first === neutral || automatic.has(`${name} ${first}`)) {
    draft.note('needless', directive, nginxMessages.notNeeded())
  } else if (/^ssl_stapling(_verify)?$/.test(name)) draft.note('needless', directive, nginxMessages.staplingAutomatic())
  else if (name.startsWith('ssl_stapling')) draft.note('differs', directive, nginxMessages.staplingAutomatic())
  else if (/^(stub_status|status_zone|\w+_traffic_status\w*)$/.test(name)) {
    draft.note('skipped', directive, nginxMessages.metricsReplace())
  } else if (fileServing.test(name)) draft.note('skipped', directive, nginxMessages.noFilesOrGateways())
  else if (name.startsWith('secure_link')) draft.note('skipped', directive, importsMessages.secureLink())
  else if (name === 'resolver') {
    draft.note('differs', directive, nginxMessages.nodeResolvers())
  } else if (/^otel_(exporter|service_name|trace|trace_context)$/.test(name)) {
    reportBlock(directive, draft, nginxMessages.tracing())
  } else reportBlock(directive, draft, notTranslated(name))
}

/** Reports translated directives that differ only for some requests. */
export function noteEdgeCases(block: readonly Directive[], draft: Draft): void {
  for (const line of descendants(block)) {
    const text = `${line.name} ${line.args.join(' ')}`
    if (/^(?!if |log_format ).*\$\{?cookie_/.test(text)) draft.note('differs', line, nginxMessages.cookieNameCase())
    if (/^return (30|http).*\$\{?(cookie_|http_(?!host|x_forwarded))/.test(text))
      draft.note('differs', line, nginxMessages.redirectEncodes())
    if (/^location .*htm/.test(text) && line.block?.some(({ name }) => name === 'add_header' || name === 'expires'))
      draft.note('differs', line, nginxMessages.indexHeaders())
  }
}

/** Reports a directive and everything inside it. */
export function reportBlock(directive: Directive, draft: Draft, why: Message): void {
  draft.note('skipped', directive, why)
  for (const inner of descendants(directive.block)) {
    draft.note('skipped', inner, nginxMessages.insideSkippedBlock())
  }
}
