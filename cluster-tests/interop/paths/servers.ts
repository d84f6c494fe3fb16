/** nginx, Apache, Tomcat and Express with their default path handling, all serving one directory. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExecutionContext } from 'ava'
import { freePort } from '../../../testing/ports.ts'
import { startNginx } from '../nginx.ts'
import { accepts, scratchDirectory, startProgram } from '../programs.ts'

const tomcatHome = '/usr/share/tomcat10'
export const serverNeeds: readonly string[] = ['nginx', 'apache2', 'java', `${tomcatHome}/bin/catalina.sh`]

async function startApache(t: ExecutionContext, root: string, directives: string): Promise<number> {
  const directory = scratchDirectory(t)
  const port = await freePort()
  const modules = ['mpm_event', 'authz_core'].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  )
  writeFileSync(
    join(directory, 'httpd.conf'),
    `ServerName localhost
Listen 127.0.0.1:${port}
PidFile httpd.pid
ErrorLog /dev/null
DocumentRoot ${root}
User nobody
Group nogroup
${modules.join('\n')}
${directives}
`,
  )
  const apache = startProgram(t, 'apache2', ['-d', directory, '-f', 'httpd.conf', '-DFOREGROUND'], { detached: true })
  await apache.until('Apache listens', () => accepts(port))
  return port
}

/** @returns the port of a connector with the defaults, and of one that accepts encoded separators */
async function startTomcat(t: ExecutionContext, root: string): Promise<readonly [number, number]> {
  const base = scratchDirectory(t)
  const ports = [await freePort(), await freePort()] as const
  for (const name of ['conf', 'webapps', 'temp']) mkdirSync(join(base, name))
  writeFileSync(
    join(base, 'conf/server.xml'),
    `<Server port="-1"><Service name="test">
  <Connector address="127.0.0.1" port="${ports[0]}"/>
  <Connector address="127.0.0.1" port="${ports[1]}" encodedSolidusHandling="decode" allowBackslash="true" relaxedPathChars="\\"/>
  <Engine name="test" defaultHost="localhost"><Host name="localhost"><Context path="" docBase="${root}"/></Host></Engine>
</Service></Server>`,
  )
  writeFileSync(
    join(base, 'conf/web.xml'),
    `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0" metadata-complete="true">
  <absolute-ordering/>
  <servlet><servlet-name>files</servlet-name><servlet-class>org.apache.catalina.servlets.DefaultServlet</servlet-class></servlet>
  <servlet-mapping><servlet-name>files</servlet-name><url-pattern>/</url-pattern></servlet-mapping>
</web-app>`,
  )
  writeFileSync(join(base, 'conf/catalina.properties'), `common.loader=${tomcatHome}/lib/*.jar\n`)
  const env = { PATH: process.env['PATH'], LANG: 'C.UTF-8', CATALINA_HOME: tomcatHome, CATALINA_BASE: base }
  const tomcat = startProgram(t, `${tomcatHome}/bin/catalina.sh`, ['run'], { env })
  await tomcat.until('Tomcat has started', () => tomcat.output().includes('Server startup in'))
  return ports
}

/** Serves the files by `express.static`, and by a route for each of `paths`. */
async function startExpress(t: ExecutionContext, root: string, paths: readonly string[]): Promise<number> {
  const port = await freePort()
  const program = `
    const [module, root, port, ...paths] = process.argv.slice(1)
    const express = require(module)
    const app = express().set('env', 'test')
    for (const path of paths) app.get(encodeURI(path).replace(/[:+]/g, '\\\\$&'), (_, response) => response.sendFile(root + path))
    app.use(express.static(root)).listen(Number(port), '127.0.0.1')`
  const module = fileURLToPath(import.meta.resolve('express'))
  const express = startProgram(t, process.execPath, ['-e', program, module, root, String(port), ...paths])
  await express.until('Express listens', () => accepts(port))
  return port
}

/** @returns the port of each server, by name */
export async function startServers(
  t: ExecutionContext,
  root: string,
  paths: readonly string[],
): Promise<Record<string, number>> {
  const [tomcat, lenientTomcat] = await startTomcat(t, root)
  return {
    nginx: (await startNginx(t, `root ${root}; error_log /dev/null crit;`)).port,
    Apache: await startApache(t, root, ''),
    'Apache with AllowEncodedSlashes': await startApache(t, root, 'AllowEncodedSlashes On'),
    Tomcat: tomcat,
    'Tomcat with encoded separators': lenientTomcat,
    Express: await startExpress(t, root, paths),
  }
}
