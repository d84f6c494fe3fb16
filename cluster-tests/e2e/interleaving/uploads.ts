/** The job that uploads certificates, the partners' CA with its revocation list, and the static site. */
import { writeTar } from '../../../node/services/archives/tar.ts'
import {
  type MadeCertificate,
  makeCertificate,
  type MakeOptions,
  makeRevocations,
} from '../../../node/traffic/certificates/testing/chain.ts'
import { type Visit, visitsOf } from './clients.ts'
import type { Step } from './judge.ts'
import { hostOf, type Random } from './repository.ts'
import { acceptAll, type Stage } from './stage.ts'

const hosts = ['shop', 'blog', 'wiki', 'news', 'docs'].map(hostOf)
const partnerNames = ['partner1', 'partner2', 'partner3']

type Authorities = Record<'root' | 'intermediate' | 'partners' | 'foreign', MadeCertificate>

export class Uploads {
  readonly visits: readonly Visit[]
  readonly #stage: Stage
  readonly #authorities: Authorities
  readonly #partners: ReadonlyMap<string, MadeCertificate>
  readonly #revoked = ['partner1']
  /** Every list that the CA has issued, the newest last. */
  readonly #lists: string[] = []
  #version = 0

  private constructor(stage: Stage, authorities: Authorities, partners: ReadonlyMap<string, MadeCertificate>) {
    this.#stage = stage
    this.#authorities = authorities
    this.#partners = partners
    const pairs = [...partners].map(([name, { pem, keyPem }]) => [name, { cert: pem, key: keyPem }])
    this.visits = visitsOf(authorities.root.pem, { ...Object.fromEntries(pairs), anonymous: {} })
  }

  /** Makes new authorities, and uploads what the first commit needs. */
  static async prepare(stage: Stage): Promise<Uploads> {
    const authority = (name: string, issuer?: MadeCertificate) =>
      makeCertificate(`${name} ${crypto.randomUUID()}`, { ca: true, days: 900, ...(issuer && { issuer }) })
    const [root, partners, foreign] = [await authority('root'), await authority('partners'), await authority('foreign')]
    const clients = new Map([['stranger', await makeCertificate('stranger', { issuer: foreign })]])
    for (const name of partnerNames) clients.set(name, await makeCertificate(name, { issuer: partners }))
    const uploads = new Uploads(
      stage,
      { root, intermediate: await authority('issuing', root), partners, foreign },
      clients,
    )
    uploads.#lists.push(await makeRevocations(partners, [], 6))
    await uploads.#issueList()
    await stage.force(await uploads.#certificate({}))
    await stage.force(await uploads.#certificate({ names: [hostOf('pay')] }, true, 'pay'))
    await stage.force(uploads.#authority(partners.pem, uploads.#lists.at(-1)))
    await stage.force(await uploads.#archive('index.html'))
    return uploads
  }

  get outsiders(): string[] {
    return ['anonymous', 'stranger', ...this.#revoked]
  }

  /** A random upload, and its repair: a rollback for the CA, and otherwise the right upload. */
  async next(random: Random): Promise<{ step: Step; repair(): Promise<Step> }> {
    const { partners, foreign } = this.#authorities
    const newest = () => this.#lists.at(-1)
    const subjects: Record<string, Record<string, () => Promise<string> | string>> = {
      certificate: {
        right: () => this.#certificate({}),
        'without one name': () => this.#certificate({ names: hosts.toSpliced(hosts.indexOf(random.pick(hosts)), 1) }),
        'of another host': () => this.#certificate({ names: ['other.test'] }),
        expired: () => this.#certificate({ fromDays: -90, days: -1 }),
        'not valid yet': () => this.#certificate({ fromDays: 2 }),
        'without its intermediate': () => this.#certificate({}, false),
        'self-signed': () => this.#certificate({ issuer: undefined }, false),
      },
      CA: {
        right: () => this.#authority(partners.pem, newest()),
        'without its list': () => this.#authority(partners.pem),
        'with a new list': async () =>
          this.#authority(partners.pem, await this.#issueList(random.pick(['partner1', 'partner2']))),
        'with an old list': () => this.#authority(partners.pem, this.#lists[0]),
        'with its successor': async () =>
          this.#authority(partners.pem + (await makeCertificate('successor', { ca: true })).pem),
        'of somebody else': () => this.#authority(foreign.pem),
      },
      archive: { right: () => this.#archive('index.html'), 'without its home page': () => this.#archive('about.html') },
    }
    const subject = random.pick(['certificate', 'certificate', 'CA', 'CA', 'archive'])
    const stepOf = async (variant: string): Promise<Step> => {
      const line = variant === 'rollback' ? 'certificate rollback partners --yes' : await subjects[subject]![variant]!()
      return {
        title: `upload: ${subject}, ${variant}`,
        run: (accepts) => this.#stage.haechi(accepts ? line + acceptAll : line),
        mayBeInvalid: /expired|not valid|old list/.test(variant),
      }
    }
    return {
      step: await stepOf(random.pick(Object.keys(subjects[subject]!))),
      repair: () => stepOf(subject === 'CA' ? 'rollback' : 'right'),
    }
  }

  async #issueList(revoked?: string): Promise<string> {
    if (revoked !== undefined && !this.#revoked.includes(revoked)) this.#revoked.push(revoked)
    const certificates = this.#revoked.map((name) => this.#partners.get(name)!)
    const number = this.#lists.length
    this.#lists.push(await makeRevocations(this.#authorities.partners, certificates, 7 + number, number / 2 - 10))
    return this.#lists.at(-1)!
  }

  async #certificate(
    options: { [K in keyof MakeOptions]: MakeOptions[K] | undefined },
    hasChain = true,
    name = 'front',
  ) {
    const { intermediate } = this.#authorities
    const { pem, keyPem } = await makeCertificate(name, {
      issuer: intermediate,
      names: hosts,
      ...options,
    } as MakeOptions)
    const file = this.#stage.write('certificate.pem', pem + (hasChain ? intermediate.pem : '') + keyPem)
    return `certificate put ${name} ${file}`
  }

  #authority(pem: string, list?: string): string {
    const revocations = list === undefined ? '' : ` --revocations ${this.#stage.write('crl.pem', list)}`
    return `certificate put partners ${this.#stage.write('ca.pem', pem)} --authority${revocations}`
  }

  async #archive(page: string): Promise<string> {
    const content = Buffer.from(`docs ${++this.#version}`)
    const entries = [page, 'style.css'].map((name) => ({ name, type: 'file' as const, linkname: '', content }))
    return `files put docs ${this.#stage.write('docs.tar', await writeTar(entries))}`
  }
}
