/** Says which site a pool, listener, route or certificate order comes from, with a link to it. */
import { Fragment, useMemo } from 'react'
import { useTranslation } from 'react-i18next'
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import { originOf, sitesOn } from '../../../node/config/expansion/origins.ts'
import { Hint, InlineLink } from '../display/Text.tsx'
import { useEditing } from './document.tsx'
import { policyHref, type SitePolicy } from './model/sites.ts'
import { revisionOf } from './model/revisions.ts'

const maxLinks = 3

interface Origin {
  readonly site: SitePolicy
  /** JSON pointer within the site, such as `/paths/2`. */
  readonly field: string
}

function originIn(stored: ConfigurationDocument | undefined, object: object | undefined): Origin | undefined {
  const origin = stored && originOf(revisionOf(stored).expansion, object)
  return origin && { site: stored.sites![origin.index]!, field: origin.field }
}

/** Finds the site of an object of the draft or of the applied document. Undefined: the document declares it. */
export function useOrigin(): (object: object | undefined) => Origin | undefined {
  const { stored, current } = useEditing()
  return (object) => originIn(stored, object) ?? originIn(current?.stored.document, object)
}

/** The entries that a listener of the draft serves. `isImplicit`: it exists only for them. */
export function useSitesOn(name: string): { readonly sites: SitePolicy[]; readonly isImplicit: boolean } {
  const { stored } = useEditing()
  return useMemo(() => {
    const expansion = stored && revisionOf(stored).expansion
    return {
      sites: expansion === undefined ? [] : sitesOn(expansion, { name }).map(({ site }) => site.entry),
      isImplicit: expansion?.implicit.some((listener) => listener.name === name) === true,
    }
  }, [stored, name])
}

export function SiteLinks({ sites }: { readonly sites: readonly SitePolicy[] }) {
  return (
    <span data-testid="from-site">
      {sites.slice(0, maxLinks).map((site, at) => (
        <Fragment key={site.name}>
          {at > 0 && ', '}
          <InlineLink href={policyHref(site)}>{site.hosts[0] ?? site.name}</InlineLink>
        </Fragment>
      ))}
      {sites.length > maxLinks && ` (+${sites.length - maxLinks})`}
    </span>
  )
}

export function FromSites({ sites }: { readonly sites: readonly SitePolicy[] }) {
  const { t } = useTranslation()
  return (
    <Hint>
      {t('fromSite.mark')} <SiteLinks sites={sites} />
    </Hint>
  )
}

/** Shows nothing for an object that the document declares. */
export function SiteMark({ of }: { readonly of: object | undefined }) {
  const origin = useOrigin()(of)
  return origin && <FromSites sites={[origin.site]} />
}
