/**
 * Data of command level 10: the first names of renamed sticky pools and members, delta CRLs, CRLs above 256 KiB, the
 * budgets of outside services, and the new settings. It includes the data of level 9.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createTlsServer, get } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import type { ExecutionContext } from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { Openssl, serialNumbers, type Issued } from '../../node/traffic/certificates/testing/openssl.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { freePort } from '../../testing/ports.ts'
import type { Owner } from '../interop/programs.ts'
import type { Checkout } from './checkout.ts'
import type { Document, FeatureData, Machines } from './compatibility.ts'
import { Level9Data } from './level-9.ts'
import { loopbackAddress, until, type Machine } from './machine.ts'
import { Visitor } from './visitor.ts'

const serverNames = ['a', 'b', 'c'] as const
/** The client that the list from the HTTPS publisher admits. */
const partner: string = '127.0.11.1'

type Endpoint = Pick<AddressInfo, 'address' | 'port'>

/** The clients of one batch's authority. */
interface Staff {
  readonly port: number
  readonly valid: Issued
  readonly inFullList: Issued
  readonly inDeltaList: Issued
}

export class Level10Data implements FeatureData {
  readonly #level9 = new Level9Data()
  #batches: readonly string[] = []
  #visitor!: Visitor
  #openssl!: Openssl
  #publisher!: { readonly url: string; readonly authority: string }
  #downloads: number = 0
  /** Each batch has its own servers, because a renamed pool is recognized by them. */
  readonly #servers = new Map<string, readonly Endpoint[]>()
  readonly #renamed = new Set<string>()
  /** By batch: the server of each cookie that the release set before the rename. */
  readonly #cookies = new Map<string, Map<string, string>>()
  readonly #staff = new Map<string, Staff>()
  #owner!: Owner

  async start(owner: Owner, vipAddress: string): Promise<void> {
    await this.#level9.start(owner, vipAddress)
    this.#owner = owner
    this.#openssl = new Openssl(owner)
    this.#visitor = new Visitor(vipAddress, await freePort())
    const authority = await TestAuthority.create('publisher')
    const address = loopbackAddress()
    const { chain, key } = await authority.issue('publisher', [address])
    const publisher = createTlsServer({ cert: chain, key }, (_request, response) => {
      this.#downloads++
      response.end(partner)
    })
    const { port } = await this.#listen(publisher, address)
    this.#publisher = { url: `https://${address}:${port}/partners`, authority: authority.pem }
  }

  async #listen(server: Server & { closeAllConnections(): void }, address: string): Promise<Endpoint> {
    this.#owner.teardown(() => server.close().closeAllConnections())
    await once(server.listen(0, address), 'listening')
    return { address, port: (server.address() as AddressInfo).port }
  }

  async write(node: Machine, release: Checkout, batches: readonly string[], document: Document): Promise<Document> {
    this.#batches = batches
    const batch = batches.at(-1)!
    const servers = serverNames.map((name) => createServer((_request, response) => response.end(name)))
    this.#servers.set(batch, await Promise.all(servers.map((server) => this.#listen(server, loopbackAddress()))))
    await this.#storeStaff(node, batch)
    if (batches.length === 1)
      await node.call('PUT', '/certificates/publisher', { kind: 'authority', certificates: this.#publisher.authority })

    const earlier = await this.#level9.write(node, release, batches, document)
    const { accessLists, listSources, failover } = earlier as Document &
      Record<'accessLists' | 'listSources', object[]> & { failover: object }
    const settings = {
      failover: { ...failover, pauseTolerance: '2s', conflictTimeout: '4s' },
      accessLists: [...accessLists, { name: 'partners', prefixes: ['192.0.2.101'] }],
      listSources: [
        ...listSources,
        { accessList: 'partners', urls: [this.#publisher.url], serverAuthority: 'publisher' },
      ],
    }
    return {
      ...earlier,
      ...settings,
      pools: [...earlier.pools, ...batches.map((name) => this.#pool(name))],
      listeners: [...earlier.listeners, this.#stickyListener(), ...batches.map((name) => this.#staffListener(name))],
    }
  }

  async #storeStaff(node: Machine, batch: string): Promise<void> {
    const openssl = this.#openssl
    const issuer = openssl.authority(`Staff ${batch}`)
    const client = (name: string): Issued => openssl.leaf(name, { issuer })
    const [valid, inFullList, inDeltaList] = [client('valid'), client('full'), client('delta')]
    const number = (value: number): string => `2.5.29.20=ASN1:INTEGER:${value}`
    const full = openssl.listExtensions(number(1))
    const delta = openssl.listExtensions(number(2), '2.5.29.27=critical,ASN1:INTEGER:1')
    const revocations =
      openssl.revocationList(issuer, [...serialNumbers(6000), inFullList.serial], full) +
      openssl.revocationList(issuer, [inDeltaList.serial], delta)
    await node.call('PUT', `/certificates/staff-${batch}`, { kind: 'authority', certificates: issuer.pem, revocations })
    this.#staff.set(batch, { port: await freePort(), valid, inFullList, inDeltaList })
  }

  #poolName(batch: string): string {
    return `${this.#renamed.has(batch) ? 'store' : 'market'}-${batch}`
  }

  #pool(batch: string): object {
    const prefix = this.#renamed.has(batch) ? 'renamed' : 'first'
    return {
      name: this.#poolName(batch),
      members: this.#servers.get(batch)!.map((server, at) => ({ name: `${prefix}-${at}`, ...server })),
      healthCheck: { type: 'none' },
      persistence: { type: 'cookie' },
      retryOnBackup: false,
    }
  }

  #stickyListener(): object {
    const routes = this.#batches.map((name) => ({ name, hosts: [`sticky-${name}.test`], pool: this.#poolName(name) }))
    const partners = {
      name: 'partners',
      hosts: ['partners.test'],
      access: { allowLists: ['partners'] },
      respond: { status: 200 },
    }
    const accessLog = { format: 'haproxy' }
    return { name: 'sticky', vip: 'main', port: this.#visitor.port, accessLog, routes: [...routes, partners] }
  }

  #staffListener(batch: string): object {
    return {
      name: `staff-${batch}`,
      vip: 'main',
      port: this.#staff.get(batch)!.port,
      protocol: 'https',
      tls: { certificates: [batch], clientAuth: { mode: 'required', authority: `staff-${batch}` } },
      routes: [{ name: 'all', respond: { status: 200 } }],
    }
  }

  fillLog(machines: Machines, release: Checkout): Promise<void> {
    return this.#level9.fillLog(machines, release)
  }

  async settle(node: Machine): Promise<void> {
    const batch = this.#batches.at(-1)!
    const host = `sticky-${batch}.test`
    await this.#visitor.bodyOnce(200, { host: 'partners.test', from: partner })
    await this.#visitor.bodyOnce(200, { host })
    const cookies = new Map<string, string>()
    await until('a cookie for each server', async () => {
      const { headers, body } = await this.#visitor.send({ host })
      cookies.set(headers['set-cookie']![0]!.split(';')[0]!, body)
      return new Set(cookies.values()).size === serverNames.length
    })
    this.#cookies.set(batch, cookies)
    await this.#rename(node, batch)
    await this.#level9.settle(node)
  }

  /** Renames the batch's pool and its members in one revision. */
  async #rename(node: Machine, batch: string): Promise<void> {
    const { document } = await node.call<ConfigView>('GET', '/config')
    const before = this.#poolName(batch)
    this.#renamed.add(batch)
    const pools = document.pools.map((pool) => (pool.name === before ? this.#pool(batch) : pool))
    const listeners = document.listeners.map((one) => (one.name === 'sticky' ? this.#stickyListener() : one))
    await node.call('PUT', '/config', { ...document, pools, listeners }, true)
  }

  rewind(): void {
    this.#level9.rewind()
    this.#downloads = 0
  }

  async assertUsable(t: ExecutionContext, node: Machine): Promise<void> {
    await this.#level9.assertUsable(t, node)
    t.like(await this.#visitor.send({ host: 'partners.test', from: partner }), { status: 200 })
    t.like(await this.#visitor.send({ host: 'partners.test' }), { status: 403 })
    for (const batch of this.#batches) {
      // Each cookie twice in a row, which round robin cannot get right.
      for (const [cookie, server] of [...this.#cookies.get(batch)!].flatMap((entry) => [entry, entry])) {
        const { body } = await this.#visitor.send({ host: `sticky-${batch}.test`, headers: { cookie } })
        t.is(body, server, `the server of ${cookie} after the rename`)
      }
      const { port, valid, inFullList, inDeltaList } = this.#staff.get(batch)!
      await until(`the valid client of ${batch}`, () => this.#isAdmitted(port, valid))
      t.false(await this.#isAdmitted(port, inFullList), `the client in the large CRL of ${batch}`)
      t.false(await this.#isAdmitted(port, inDeltaList), `the client in the delta CRL of ${batch}`)
    }
  }

  #isAdmitted(port: number, { pem, key }: Issued): Promise<boolean> {
    const options = { host: this.#visitor.address, port, cert: pem, key, rejectUnauthorized: false, agent: false }
    return new Promise((resolve) => {
      get({ ...options, signal: AbortSignal.timeout(10_000) }, (response) => {
        resolve(response.resume().statusCode === 200)
      }).on('error', () => resolve(false))
    })
  }

  async assertContinues(t: ExecutionContext, node: Machine): Promise<void> {
    await this.#level9.assertContinues(t, node)
    t.is(this.#downloads, 0, 'requests for a list that the release downloaded less than an hour ago')
  }

  assertReplicates(t: ExecutionContext, writer: Machine, reader: Machine): Promise<void> {
    return this.#level9.assertReplicates(t, writer, reader)
  }
}
