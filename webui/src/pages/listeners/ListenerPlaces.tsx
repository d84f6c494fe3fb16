/** The fields that say where a listener listens: on a VIP, on an address, or on several of them. */
import { useTranslation } from 'react-i18next'
import type { ExpandedDocument, Listener } from '../../../../node/api/contract/types.ts'
import { ownAddressesOf, vipNamesOf, withPlaces } from '../../../../node/config/values/listener-address.ts'
import { bindFields } from '../../draft/bind.ts'
import { ChoiceField, ListField, namesOf, TextField } from '../../draft/Fields.tsx'
import type { ListenerPart } from '../../features/feature.ts'

/** @param choice `vip NAME`, `address` or `several`. The places that the new form can hold are kept. */
function withChoice(listener: Listener, choice: string): Listener {
  const addresses = ownAddressesOf(listener).filter((address) => address !== '')
  if (choice === 'address') return withPlaces(listener, [{ address: addresses[0] ?? '' }])
  if (choice !== 'several') return withPlaces(listener, [{ vip: choice.slice('vip '.length) }])
  return withLists(listener, vipNamesOf(listener), addresses)
}

/** An empty list is left out, unless the form would then have no list to show. */
const withLists = (listener: Listener, vips: readonly string[], addresses: readonly string[]): Listener => ({
  ...withPlaces(listener, []),
  ...((vips.length > 0 || addresses.length === 0) && { vips: [...vips] }),
  ...(addresses.length > 0 && { addresses: [...addresses] }),
})

export function ListenerPlaces({
  listener,
  pointer,
  set,
  document,
}: ListenerPart & { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const { vip, address, forward = 'proxy' } = listener
  const hasLists = (vip ?? address) === undefined && (listener.vips ?? listener.addresses) !== undefined
  const onVip = !hasLists && address === undefined
  const vipHint = document.vips.length === 0 ? t('listener.vipFirst') : t('listener.vipHint')
  const bind = bindFields(pointer, listener, (key, value) => set(key, (old) => ({ ...old, [key]: value })))
  return (
    <>
      <ChoiceField
        pointer={onVip ? `${pointer}/vip` : `${pointer}/on`}
        label={t('listener.on')}
        hint={hasLists ? t('listener.severalHint') : onVip ? vipHint : t('listener.ownAddressHint')}
        value={hasLists ? 'several' : onVip ? `vip ${vip ?? ''}` : 'address'}
        choices={[
          ...document.vips.map((one) => ({
            value: `vip ${one.name}`,
            label: t('listener.onVip', { name: one.name, address: one.address === '' ? '?' : one.address }),
          })),
          ...(hasLists || forward === 'proxy' ? [{ value: 'several', label: t('listener.several') }] : []),
          { value: 'address', label: t('listener.ownAddress') },
        ]}
        onChange={(choice) => set('', (old) => withChoice(old, choice))}
        testId="listener-on"
      />
      {address !== undefined && (
        <TextField
          mono
          {...bind.trimmed('address')}
          label={t('column.address')}
          hint={t('listener.addressHint')}
          placeholder="0.0.0.0"
          testId="listener-address"
        />
      )}
      {hasLists && (
        <>
          <ListField
            pointer={`${pointer}/vips`}
            label={t('listener.vips')}
            hint={t('listener.vipsHint')}
            values={vipNamesOf(listener)}
            suggestions={namesOf(document.vips)}
            onChange={(vips) => set('', (old) => withLists(old, vips, ownAddressesOf(old)))}
            testId="listener-vips"
          />
          <ListField
            pointer={`${pointer}/addresses`}
            label={t('listener.addresses')}
            hint={t('listener.addressHint')}
            values={ownAddressesOf(listener)}
            onChange={(addresses) => set('', (old) => withLists(old, vipNamesOf(old), addresses))}
            testId="listener-addresses"
          />
        </>
      )}
    </>
  )
}
