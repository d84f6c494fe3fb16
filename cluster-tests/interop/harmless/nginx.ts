/** A case for each nginx directive that the import leaves out without a lock. */
import {
  cachingOrCompression,
  fileServing,
  harmlessLoss,
  neutralValues,
  withoutEffect,
} from '../../../node/import/nginx/directives.ts'
import { harmless, harmlessOptions } from '../../../node/import/nginx/upstreams.ts'
import type { Subject } from './table.ts'

export const nginx: Subject = {
  program: 'nginx',
  arguments: (file) => ['-c', file, '-e', 'stderr'],
  checkOption: '-t',
  configuration(slot, line) {
    const at = (name: string): string =>
      name === slot ? `\n${line.replaceAll('&&', ';\n')}${line.endsWith('}') ? '' : ';'}\n` : ''
    const main = ['daemon off;', 'pid DIR/pid;', 'events {}'].filter((one) => one.split(' ')[0] !== line.split(' ')[0])
    const stream = `stream { server { listen 127.0.0.1:PORT; proxy_pass unix:DIR/http; ${at('stream')} } }`
    return `${slot === 'stream' ? 'load_module /usr/lib/nginx/modules/ngx_stream_module.so;' : ''}
      ${at('main')} ${main.join(' ')}
      ${slot === 'stream' ? stream : ''}
      http { access_log off; ${at('http')}
        upstream web { server MEMBER ${slot === 'member' ? line : ''}; ${at('upstream')} }
        server { listen ${slot === 'stream' ? 'unix:DIR/http' : '127.0.0.1:PORT'}; root DIR; ${at('server')}
          location / { proxy_pass http://web; }
          location /files/ { ${at('files')} }
          location /denied { deny all; }
      } }`
  },
  tables: {
    'directives without effect': {
      lists: [withoutEffect, [...neutralValues.keys()]],
      cases: {
        http: `log_format short $status | <log_not_found,log_subrequest,rewrite_log,uninitialized_variable_warn> on
          <open_log_file_cache,open_file_cache> max=10 | limit_<req,conn>_log_level warn | aio threads
          <sendfile,tcp_nopush,tcp_nodelay,aio_write,reset_timedout_connection,recursive_error_pages,gzip_vary> on
          <sendfile_max_chunk,directio,directio_alignment,read_ahead,postpone_output> 512 | types_hash_<max,bucket>_size 128
          <server_tokens,chunked_transfer_encoding,proxy_buffering,lingering_close> off
          proxy_temp_path DIR/temp | <output,proxy,gzip>_buffers 8 4k
          <proxy,grpc,ssl,client_body,client_header,subrequest_output>_buffer_size 1k | <proxy,grpc>_socket_keepalive on
          proxy_<busy_buffers,max_temp_file,temp_file_write>_size 16k | <grpc_send,proxy_send,send,resolver>_timeout 30s
          client_body_in_single_buffer on | client_body_in_file_only clean | <connection,request>_pool_size 1k
          keepalive_<requests 1,time 1s,disable safari> | msie_<padding,refresh> on | <proxy_,>send_lowat 0
          ssl_<prefer_server_ciphers on,session_cache none,session_timeout 1m,ocsp_cache off>
          ssl_<session_ticket_key,dhparam> DIR/empty | <proxy,grpc>_intercept_errors off | proxy_pass_request_<headers,body> on
          <merge_slashes,underscores_in_headers,port_in_redirect,absolute_redirect> on
          <ignore_invalid_headers,server_name_in_redirect> off`,
        main: `user nobody nogroup | pid DIR/other | <daemon,master_process> off | env TZ | events { worker_connections 64; }
          load_module /usr/lib/nginx/modules/ngx_stream_module.so | thread_pool one threads=1 | pcre_jit on | lock_file DIR/lock
          timer_resolution 100ms | worker_processes 2 | error_log stderr | debug_points abort | working_directory DIR`,
        stream: 'preread_<timeout 30s,buffer_size 1k> | proxy_protocol_timeout 30s',
      },
      absent: `quic_<bpf,gso,retry,host_key,active_connection_id_limit> | http3_stream_buffer_size | <brotli,zstd>_buffers
        modsecurity_transaction_id | auth_jwt_key_cache | keepalive_min_timeout | zone_sync
        ssl_<dyn_rec_enable,certificate_cache,certificate_compression,object_cache_inheritable,key_log,engine>
        <proxy,grpc>_ssl_<certificate_cache,key_log>`,
    },
    'files, caching and compression': {
      lists: [fileServing, cachingOrCompression],
      cases: {
        files: `root DIR | alias DIR/files/ | !index a.html | !<autoindex,random_index> on | disable_symlinks on
          <etag,if_modified_since> off | !max_ranges 0 | !empty_gif | mp4_buffer_size 1m | flv | dav_access user:rw
          create_full_put_path on | <fastcgi,uwsgi,scgi,memcached>_read_timeout 30s | min_delete_depth 1 | !types { }`,
        http: `expires 1h | proxy_cache_valid 1m | proxy_no_cache 1 | proxy_store_access user:rw | slice 1m
          <proxy,grpc>_ignore_headers Expires | <gzip,gunzip> on`,
      },
      absent: 'fancyindex | passenger_enabled | echo<,_sleep> | hls | brotli | zstd',
    },
    'lost features': {
      lists: [harmlessLoss],
      cases: {
        server: `auth_basic_user_file DIR/empty | auth_request_set $a 1 | auth_delay 1ms | valid_referers a.test
          secure_link $arg_sum | !large_client_header_buffers 2 1k | !charset utf-8 | source_charset utf-8 | override_charset on
          !sub_filter x y | !ssi on | !add_<before,after>_body /files/a.html | addition_types text/css | add_trailer A b | userid on
          mirror_request_body on | <limit_rate,proxy_limit_rate> 100m | http2_<chunk_size 4k,push_preload on>
          ssl_<stapling on,ecdh_curve auto,early_data on,password_file DIR/empty> | proxy_force_ranges on
          <proxy,grpc>_<next_upstream_timeout 30s,ssl_verify_depth 1>
          <proxy,grpc>_ssl_password_file DIR/empty | limit_conn_status 429 | ancient_browser Links | modern_browser unlisted`,
        files: '!stub_status',
        stream:
          'proxy_<upload,download>_rate 100m | ssl_<handshake_timeout 30s,alpn h2> | proxy_<half_close on,requests 1>',
      },
      absent: `modsecurity_rules | status_zone | <vhost,server,stream_server>_traffic_status | quic_mtu | geoip_country | health_check
        match | otel_trace | more_<set,clear>_headers | proxy_<pass_trailers,session_drop> | lua_package_path
        <content,log,init,init_worker,exit_worker>_by_lua | js_<import,path,content,set,var,engine,shared_dict_zone,fetch_timeout>
        keyval<,_zone> | subs_filter | early_hints | ssl_ct | pagespeed | image_filter | check_status
        opentracing | opentelemetry | zipkin | jaeger | statsd | accounting`,
    },
    upstreams: {
      lists: [harmless],
      cases: { upstream: 'include DIR/empty | keepalive_time 1m' },
      absent: `resolver<,_timeout> | state | fair | consistent_hash | hash_<again,method> | session_sticky | vnswrr | jdomain
        check<,_http_send> | healthcheck | dynamic_resolve | upsync`,
    },
    'server options': { lists: [harmlessOptions], cases: { member: '' }, absent: '<route,sid,service,id>=a' },
  },
}
