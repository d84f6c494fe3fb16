/** 서버 메시지의 한국어 문구. */
import { acme } from './acme.ts'
import { alarms } from './alarms.ts'
import { acmeProtocol } from './acmeProtocol.ts'
import { api } from './api.ts'
import { appliance } from './appliance.ts'
import { audit } from './audit.ts'
import { certificates } from './certificates.ts'
import { changes } from './changes.ts'
import { cluster } from './cluster.ts'
import { common } from './common.ts'
import { config } from './config.ts'
import { discovery } from './discovery.ts'
import { drills } from './drills.ts'
import { abuse } from './filters/abuse.ts'
import { auth } from './filters/auth.ts'
import { cache } from './filters/cache.ts'
import { compression } from './filters/compression.ts'
import { direct } from './forwarding/direct.ts'
import { files } from './filters/files.ts'
import { geo } from './filters/geo.ts'
import { gslb } from './gslb/gslb.ts'
import { http3 } from './protocols/http3.ts'
import { quicAddon } from './protocols/quicAddon.ts'
import { quicSteering } from './protocols/quicSteering.ts'
import { login } from './filters/login.ts'
import { transparent } from './forwarding/transparent.ts'
import { waf } from './filters/waf.ts'
import { haproxy } from './haproxy.ts'
import { health } from './health.ts'
import { imports } from './imports.ts'
import { keepalived } from './keepalived.ts'
import { kubernetes } from './kubernetes.ts'
import { nginx } from './nginx.ts'
import { node } from './node.ts'
import { proxy } from './proxy.ts'
import { rules } from './rules.ts'
import { sites } from './gslb/sites.ts'
import { updates } from './updates.ts'
import { users } from './users.ts'
import { vipCheck } from './forwarding/vipCheck.ts'

export const serverKo = {
  acme,
  alarms,
  acmeProtocol,
  api,
  appliance,
  audit,
  certificates,
  changes,
  cluster,
  common,
  config,
  discovery,
  drills,
  haproxy,
  health,
  imports,
  keepalived,
  kubernetes,
  nginx,
  node,
  proxy,
  rules,
  sites,
  updates,
  users,
  vipCheck,
  transparent,
  abuse,
  auth,
  cache,
  compression,
  direct,
  files,
  geo,
  gslb,
  http3,
  quicAddon,
  quicSteering,
  login,
  waf,
}
