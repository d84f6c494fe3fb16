/** `haechi site sticky`, `health`, `error-page`, `https`, `address` and `redirect`. */
import { readFile } from 'node:fs/promises'
import { Argument, type Command, Option } from 'commander'
import type { CommandContext } from '../../cli/core/context.ts'
import { exit, Failure, printable } from '../../cli/core/terminal.ts'
import {
  applyEdit,
  changeCommand,
  type ChangeOptions,
  hostOf,
  openSite,
  type OpenSite,
  withExamples,
  wordsOf,
} from './cli-change.ts'
import { parsePort } from './cli-publish.ts'

type Options = ChangeOptions &
  Partial<
    Record<'by' | 'certificate' | 'acmeAccount' | 'dnsProvider' | 'vip' | 'newVip' | 'address' | 'remove', string>
  > &
  Partial<Record<'httpPort' | 'httpsPort', number>> &
  Partial<Record<'bypass' | 'status', string[]>> &
  Partial<Record<'acme' | 'off', true>> & { readonly contentType?: string; readonly variables?: boolean }

const onOrOff = (): Argument => new Argument('[state]').choices(['on', 'off']).default('on')
const bypassHelp = 'routes or listeners that restrict these requests now, and no longer should'

const withCertificateOptions = (command: Command, purpose: string): Command =>
  command
    .option('--certificate <name>', `stored or managed certificate ${purpose}`)
    .option('--acme', 'order that certificate by ACME')
    .option('--acme-account <name>', 'ACME account (default: the only one)')
    .option('--dns-provider <name>', 'DNS provider for the DNS-01 challenge')

function certificateOf({ certificate, acme, acmeAccount: account, dnsProvider }: Options): object | undefined {
  if (acme === undefined && (account ?? dnsProvider) !== undefined)
    throw new Failure('--acme-account and --dns-provider require --acme', exit.usage)
  return (certificate ?? acme) === undefined ? undefined : { certificate, acme: acme && { account, dnsProvider } }
}

export function addJobCommands(parent: Command, context: CommandContext): void {
  const add = (name: string, description: string, ...examples: string[]): Command =>
    withExamples(changeCommand(parent, name, description), examples)

  add(
    'sticky',
    'turn sticky sessions on or off: keep each visitor on one server',
    'shop.example.com',
    'shop.example.com off',
  )
    .addArgument(onOrOff())
    .addOption(
      new Option('--by <kind>', 'cookie (default), or source: the client address').choices(['cookie', 'source']),
    )
    .action(async (host: string, state: string, options: Options, command: Command) => {
      if (state === 'off' && options.by !== undefined) throw new Failure('--by applies only to on', exit.usage)
      const sticky = state === 'off' ? 'none' : (options.by ?? 'cookie')
      await applyEdit(await openSite(context, command, host), options, { sticky })
    })

  add('health', 'set the path that the health check requests', 'shop.example.com /healthz', 'shop.example.com off')
    .argument('<path>', 'path that must return 200-399; off: / must return a status below 500')
    .action(async (host: string, path: string, options: Options, command: Command) =>
      applyEdit(await openSite(context, command, host), options, { healthPath: path === 'off' ? '' : path }),
    )

  add(
    'error-page',
    'set the page that visitors get when no server responds',
    'shop.example.com sorry.html',
    'shop.example.com denied.html --status 403',
    'api.example.com error.json --variables',
    'shop.example.com off',
  )
    .argument('<file>', 'file of at most 64 KiB; off: remove the page')
    .option('--status <code...>', 'errors of Haechi that get the page (default: 502 503 504; with off: all)')
    .option(
      '--content-type <type>',
      'Content-Type of the page (default: by the ending .json or .html; else as before, or HTML)',
    )
    .option('--variables', 'replace $status and $request_id in the page; write $$ for a dollar sign')
    .option('--no-variables', 'send the page as it is (default, unless it replaces a page with variables)')
    .action(async (host: string, file: string, options: Options, command: Command) => {
      const statuses = options.status && wordsOf(options.status).map(Number)
      if (statuses?.some((status) => !(status >= 400 && status <= 599)))
        throw new Failure('--status must be from 400 to 599', exit.usage)
      const body = file === 'off' ? '' : await readPage(file)
      const { contentType = pageTypeOf(file), variables } = options
      const errorPage = { body, statuses, contentType, variables }
      await applyEdit(await openSite(context, command, host), options, { errorPage })
    })

  withCertificateOptions(
    add(
      'https',
      'turn the redirect from HTTP to HTTPS on or off; add HTTPS to a site without it',
      'shop.example.com',
      'shop.example.com --certificate shop',
      'shop.example.com off',
    ),
    'for a site that has no HTTPS yet',
  )
    .addArgument(onOrOff())
    .option('--https-port <port>', 'port for a site that has no HTTPS yet (default: 443)', parsePort)
    .option('--http-port <port>', 'port for a site that has no HTTP yet (default: 80)', parsePort)
    .option('--bypass <route...>', bypassHelp)
    .action(async (host: string, state: string, options: Options, command: Command) => {
      const { httpPort, httpsPort, bypass } = options
      const https = { redirect: state === 'on', httpPort, httpsPort, ...certificateOf(options) }
      await applyEdit(await openSite(context, command, host), options, { https, bypass })
    })

  add(
    'address',
    'serve a site on a second address or port, or stop that (for a second name: site edit --add-host)',
    'shop.example.com --new-vip 192.0.2.11',
    'shop.example.com --https-port 8443',
    'shop.example.com --remove 192.0.2.11',
  )
    .option('--vip <name>', 'add this existing VIP')
    .option('--new-vip <address>', 'add a new VIP, with an optional prefix length')
    .option('--address <address>', 'add this address of every node')
    .option('--https-port <port>', 'HTTPS port (default: as on the present address)', parsePort)
    .option('--http-port <port>', 'HTTP port (default: as on the present address)', parsePort)
    .option('--remove <address>', 'take the site off this address or VIP, or only off ADDRESS:PORT')
    .option('--bypass <route...>', bypassHelp)
    .action(async (host: string, options: Options, command: Command) => {
      const { vip, newVip, address, httpPort, httpsPort, remove, bypass } = options
      if (((vip ?? newVip ?? address ?? httpPort ?? httpsPort) === undefined) === (remove === undefined))
        throw new Failure('give --vip, --new-vip, --address or a port; or else --remove', exit.usage)
      const addAddress = remove === undefined ? { vip, newVip, address, httpPort, httpsPort } : undefined
      await applyEdit(await openSite(context, command, host), options, { addAddress, removeAddress: remove, bypass })
    })

  addRedirectCommand(parent, context)
}

function addRedirectCommand(parent: Command, context: CommandContext): void {
  const description = 'redirect a whole domain or a path permanently (301), keeping the rest of the path and the query'
  const redirect = changeCommand(
    parent,
    'redirect',
    description,
    '<from>',
    'the old domain, or a site with the old path; HOST/ with a path as the target is only the front page',
  )
  withExamples(withCertificateOptions(redirect, 'for an old domain that is no site yet'), [
    'old.example.com shop.example.com',
    'old.example.com shop.example.com --certificate old',
    'shop.example.com/old /new',
    'shop.example.com/ /app',
    'old.example.com off',
  ])
    .argument('<to>', 'the new domain, path or URL; off: end the redirect')
    .action(async (from: string, to: string, options: Options, command: Command) => {
      const [, name = '', path = ''] = /^(?:https?:\/\/)?([^/]*)(.*)$/is.exec(from)!
      const certificate = certificateOf(options)
      const isFrontPage = (path === '' || path === '/') && /^\/(?!\/)/.test(to)
      const isDomain = (path === '' || path === '/') && !isFrontPage
      const old = await openSite(context, command, name).catch((error: unknown): undefined => {
        if (!isDomain || to === 'off' || !isNotFound(error)) throw error
      })
      if (isDomain && (old === undefined || (hostOf(to) !== old.host && old.settings.hosts.includes(hostOf(to))))) {
        const site = await openSite(context, command, to).catch((error: unknown) => {
          if (!isNotFound(error)) throw error
          const hint = 'Publish one of them first, with haechi site publish.'
          throw new Failure(`neither ${printable(name)} nor ${printable(to)} is a site`, exit.error, hint)
        })
        return applyEdit(site, options, { redirectFrom: { hosts: [name], ...certificate } }).catch(
          nameCertificateOptions,
        )
      }
      if (certificate !== undefined)
        throw new Failure(`${printable(name)} is a site; change its certificate with haechi site edit`, exit.usage)
      if (isFrontPage) return applyEdit(old!, options, { rules: [{ path: '/', redirect: to, permanent: true }] })
      if (isDomain && to === 'off' && endsFrontPage(old!, path)) return applyEdit(old!, options, { removeRules: ['/'] })
      // The redirect is meant to hide the site's routes.
      if (isDomain) return applyEdit(old!, options, { redirectTo: to === 'off' ? '' : to }, ['route-shadowed'])
      if (to !== 'off')
        return applyEdit(old!, options, { rules: [{ path, redirect: to, permanent: true, keepPath: true }] })
      if (old!.settings.rules.some((rule) => rule.path === path.replace(/\/\*?$/, '') && rule.redirect === undefined))
        throw new Failure(`the rule for ${printable(path)} is no redirect; remove it with haechi site rule --remove`)
      return applyEdit(old!, options, { removeRules: [path] })
    })
}

/** If both the front page and the whole domain are redirected, the slash tells them apart. */
const endsFrontPage = ({ host, settings: { rules, redirects } }: OpenSite, path: string): boolean =>
  rules.some((rule) => rule.path === '/') && (path === '/' || !redirects.some(({ from }) => from === host))

function nameCertificateOptions(error: unknown): never {
  const cause = error instanceof Failure && error.fields.find(({ field }) => field === '/redirectFrom/certificate')
  if (!cause) throw error
  const hint =
    'HTTPS needs a certificate for the old domain: add --acme, or store one with haechi certificate put and add --certificate NAME.'
  throw new Failure(
    `Nothing was changed: ${printable(cause.message)}`,
    error.exitCode,
    hint,
    error.problem,
    error.fields,
  )
}

const isNotFound = (error: unknown): boolean => error instanceof Failure && error.problem === 'not-found'

export function pageTypeOf(file: string): string | undefined {
  if (/\.json$/i.test(file)) return 'application/json'
  return /\.html?$/i.test(file) ? 'text/html; charset=utf-8' : undefined
}

/** Throws `Failure`. */
export async function readPage(file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: Error) => {
    throw new Failure(`cannot read ${printable(file)}: ${error.message}`)
  })
  const text = (await import('../../cli/core/config-files.ts')).textOf(file, bytes)
  if (text.trim() === '') throw new Failure(`${printable(file)} is empty`)
  return text
}
