/** Serves Debian's PHP applications with nginx and PHP-FPM. */
import { freePort } from '../../../../testing/ports.ts'
import { startMariadb } from '../../mariadb.ts'
import { startNginx } from '../../nginx.ts'
import { accepts, startProgram, type Owner } from '../../programs.ts'
import { password, user } from '../application.ts'
import { run, withMounts, writeInto, type Mounts } from '../commands.ts'

export const phpPrograms: readonly string[] = ['nginx', 'php', 'php-fpm8.2']

interface PhpSite {
  readonly root: string
  /** The data directory. It is given to the web server's user. */
  readonly directory: string
  /** The packages read their settings from fixed paths. */
  readonly mounts: Mounts
  /** Further directives for nginx. */
  readonly directives?: string
}

/** Resolves with the port of nginx. */
export async function servePhp(owner: Owner, { root, directory, mounts, directives = '' }: PhpSite): Promise<number> {
  const port = await freePort()
  const settings = `error_log = ${directory}/fpm.log
[site]
user = www-data
listen = 127.0.0.1:${port}
pm = static
pm.max_children = 4
php_value[upload_max_filesize] = 100M
php_value[post_max_size] = 100M
php_value[memory_limit] = 512M
php_value[session.save_path] = ${directory}
`
  const file = writeInto(directory, 'fpm.conf', `[global]\n${settings}`)
  await run(['chown', '-hR', 'www-data', directory])
  const [command, ...args] = withMounts(mounts, ['/usr/sbin/php-fpm8.2', '--nodaemonize', '--fpm-config', file])
  await startProgram(owner, command, args).until('PHP-FPM listens', () => accepts(port))
  const server = `include /etc/nginx/mime.types;
    root ${root};
    index index.php;
    client_max_body_size 100m;
    ${directives}
    location / { try_files $uri $uri/ /index.php?$args; expires 1h; }
    location ~ \\.php$ {
      include /etc/nginx/fastcgi.conf;
      fastcgi_param HTTPS on;
      fastcgi_buffer_size 16k;
      fastcgi_buffers 16 16k;
      fastcgi_pass 127.0.0.1:${port};
    }`
  return (await startNginx(owner, server)).port
}

/** Starts MariaDB with the empty database `site`, and resolves with its port. */
export async function startDatabase(owner: Owner): Promise<number> {
  const database = await startMariadb(owner, '--innodb-flush-log-at-trx-commit=0')
  await database.sql(`CREATE DATABASE site CHARACTER SET utf8mb4;
    GRANT ALL ON site.* TO '${user}'@'127.0.0.1' IDENTIFIED BY '${password}'`)
  return database.port
}
