/** Debian's nginx with ModSecurity and the Core Rule Set, as packaged, but blocking and without an audit log. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export const modsecurityModule = '/usr/lib/nginx/modules/ngx_http_modsecurity_module.so'

/**
 * Writes the configuration into `directory`.
 * @param release an unpacked Core Rule Set to use instead of the installed one
 * @param profile an application profile of Core Rule Set 3
 * @returns the arguments for nginx, which runs as one process
 */
export function nginxWithModSecurity(
  directory: string,
  port: number,
  memberPort: number,
  release?: string,
  profile?: string,
): string[] {
  // Haechi inspects no response bodies, so nginx does not pay for that either.
  const packaged = readFileSync('/etc/nginx/modsecurity.conf', 'utf8').replace(
    /^Sec(?:RuleEngine|Audit|StatusEngine|UnicodeMapFile|ResponseBodyAccess).*$/gm,
    '',
  )
  const includes =
    release !== undefined
      ? `Include ${release}/crs-setup.conf.example\nInclude ${release}/rules/*.conf\n`
      : 'Include /etc/modsecurity/crs/crs-setup.conf\nInclude /usr/share/modsecurity-crs/rules/*.conf\n'
  const tuning =
    profile === undefined ? '' : `SecAction "id:900130,phase:1,pass,nolog,setvar:tx.crs_exclusions_${profile}=1"\n`
  writeFileSync(
    join(directory, 'rules.conf'),
    `SecRuleEngine On\nSecResponseBodyAccess Off\n${packaged}\n${tuning}${includes}`,
  )
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  )
  const file = join(directory, 'nginx.conf')
  writeFileSync(
    file,
    `load_module ${modsecurityModule};
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  ${temporaryPaths.join(' ')}
  upstream member { server 127.0.0.1:${memberPort}; keepalive 16; }
  server {
    listen 127.0.0.1:${port};
    modsecurity on;
    modsecurity_rules_file ${join(directory, 'rules.conf')};
    location / { proxy_pass http://member; proxy_http_version 1.1; proxy_set_header Connection ""; }
  }
}
`,
  )
  return ['-p', directory, '-c', file, '-e', 'stderr']
}
