/** A case for each HAProxy keyword that the import leaves out without a block. */
import * as bind from '../../../node/import/haproxy/bind.ts'
import {
  connectionOptions,
  harmless,
  harmlessOptions,
  lost,
  lostFilters,
  lostOptions,
} from '../../../node/import/haproxy/directives.ts'
import { lostSettings, processSettings } from '../../../node/import/haproxy/global.ts'
import * as rules from '../../../node/import/haproxy/rules.ts'
import * as server from '../../../node/import/haproxy/server-options.ts'
import type { Subject } from './table.ts'

export const haproxy: Subject = {
  program: 'haproxy',
  arguments: (file) => ['-db', '-f', file],
  checkOption: '-c',
  configuration(slot, line) {
    const at = (name: string, prefix = ''): string => (name === slot ? `${prefix} ${line.replaceAll('&&', '\n')}` : '')
    return `global
      maxconn 100
      httpclient.ssl.verify none
      ${at('global')}
    listen web
      mode http
      timeout connect 30s
      timeout client 30s
      timeout server 30s
      stick-table type ip size 10 store gpc0,gpt0
      bind 127.0.0.1:PORT ${at('bind')}
      ${at('proxy')}${at('option', 'option')}${at('filter', 'filter')}${at('rule', 'http-request')}
      http-request deny if { path_beg /denied }
      server one MEMBER ${at('server')}\n`
  },
  tables: {
    directives: {
      lists: [harmless, lost],
      cases: {
        proxy: `<id,backlog,fullconn,max-keep-alive-queue,max-session-srv-conns> 50 | enabled | bind-process 1
          <description,server-state-file-name,dynamic-cookie-key,.diag,.notice,.warning> a | capture request header Host len 4
          declare capture request len 4 | load-server-state-from-file none | external-check path /bin | compression algo gzip
          email-alert level alert | !errorloc<,302,303> 403 /sorry | !http-error status 403 content-type text/plain string no
          <force,ignore>-persist if TRUE | persist rdp-cookie | retry-on 503 | source 127.0.0.1`,
      },
      absent: 'guid | grace | redisp<,atch> | log-steps | hash-preserve-affinity | rsp<rep,irep,add,del,idel>',
    },
    options: {
      lists: [harmlessOptions, connectionOptions, lostOptions],
      cases: {
        option: `dontlog<null,-normal> | logasap | log-<separate-errors,health-checks> | contstats | splice-<auto,request,response>
          tcp-smart-<accept,connect> | socket-stats | nolinger | idle-close-on-response | independent-streams
          http-<ignore-probes,no-delay,keep-alive,pretend-keepalive,server-close,use-proxy-header>
          redispatch | httpclose | prefer-last-server | !originalto | persist | accept-invalid-http-<request,response>
          h1-case-adjust-bogus-<client,server>`,
      },
      absent: 'forceclose | http-<tunnel,use-htx> | accept-unsafe-violations-in-http-<request,response>',
    },
    filters: { lists: [lostFilters], cases: { filter: 'trace' }, absent: 'bwlim-<in,out>' },
    actions: {
      lists: [rules.harmless, rules.neverDeny],
      cases: {
        rule: `capture path len 4 | set-log-level silent | set-<nice,tos,mark> 4 | set-var<,-fmt>(txn.a) path | unset-var(txn.a)
          wait-for-body time 30s | wait-for-handshake | disable-l7-retry | strict-mode on | track-sc0 src | sc-inc-gpc0(0)
          sc-set-gpt0(0) 1 | early-hint Link a | set-timeout server 30s | set-priority-<class,offset> int(1)
          <add-acl,del-acl,del-map>(DIR/empty) a | set-map(DIR/empty) a b`,
      },
      absent: 'do-log | sc-add-gpc | set-<fc,bc>-<tos,mark> | set-retries | set-bandwidth-limit',
    },
    'bind options': {
      lists: [bind.harmlessFlags, bind.harmlessValues],
      cases: {
        bind: `tfo | v4v6 | defer-accept | transparent | prefer-client-ciphers | allow-0rtt | no-ca-names | <name,npn> a
          <id,process,thread,shards,nice,uid,gid> 1 | <backlog,mss,mode> 600 | tcp-ut 30s | tls-ticket-keys DIR/tickets
          user nobody | group nogroup`,
      },
      absent: 'quic-<force-retry,cc-algo,socket>',
    },
    'server options': {
      lists: [server.harmlessFlags, server.harmlessValues],
      cases: {
        server: `<,no-><ssl-reuse,tfo,tls-tickets> | stick | allow-0rtt | <id,pool-max-conn,pool-low-conn,max-reuse> 1
          npn a | init-addr none | resolve-opts allow-dup-ip | <pool-purge-delay,tcp-ut> 30s
          resolvers dns && resolvers dns && nameserver one MEMBER`,
      },
      absent: 'guid',
    },
    'global settings': {
      lists: [processSettings, lostSettings],
      cases: {
        global: `log stdout local0 | <log-tag,log-send-hostname,description,node,localpeer,cluster-secret,.diag,.notice,.warning> a
          <chroot,server-state-base,issuers-chain-path,ssl-provider-path,lua-prepend-path> DIR | user nobody | group nogroup
          <uid,gid> 65534 | daemon | pidfile DIR/pid | <nbthread,thread-groups,mworker-max-reloads,spread-checks> 1
          cpu-map 1 0-63 | master-worker | stats timeout 30s | <ulimit-n,fd-hard-limit> 1000 | quiet | thread-group 1 1 && nbthread 1
          <max-spread-checks,hard-stop-after,grace,close-spread-time> 1s | no<epoll,kqueue,poll,splice,getaddrinfo,reuseport,evports>
          max<pipes,zlibmem,comprate,compcpuusage,sslconn> 50 | <,no >busy-polling | set-dumpable | strict-limits | zero-warning
          insecure-<fork,setuid>-wanted | external-check | expose-experimental-directives | ssl-mode-async | unix-bind mode 600
          <server-state-file,lua-load,lua-load-per-thread,h1-case-adjust-file> DIR/empty | default-path config
          <,default >numa-cpu-mapping | ssl-provider default | ssl-propquery provider=default | ssl-dh-param-file DIR/dh
          ssl-load-extra-<files none,del-ext> | ssl-skip-self-issued-ca | no-memory-trimming | set-var<,-fmt> proc.a int(1)
          h1-case-adjust host Host | h1-accept-payload-with-any-method | h2-workaround-bogus-websocket-clients
          pp2-never-send-local | httpclient.ssl.verify none | profiling.tasks on`,
      },
      absent: `nbproc | trace | debug | cpu-<policy,set,affinity> | expose-deprecated-directives | ssl-engine | setcap | limited-quic
        thread-hard-limit | noktls | <,shm->stats-file | anonkey | warn-blocked-traffic-after | stress-level | prealloc-fd
        force-cfg-parser-pause | dns-accept-family | http-<err,fail>-codes | ssl-default-<bind,server>-client-sigalgs
        ocsp-update.mode | acme.scheduler | <51degrees,wurfl>-data-file | deviceatlas-json-file`,
    },
  },
}
