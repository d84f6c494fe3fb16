/** Adds a VIP with a listener's address to the draft, moves the listeners on that address to it, and opens the VIPs. */
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import { RowAction } from '../display/Allowed.tsx'
import { useEditing } from '../draft/document.tsx'
import { makeVipOf } from '../draft/model/operations.ts'

export default function MakeVipButton({ listener }: { readonly listener: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const [, navigate] = useLocation()
  const add = (): void => {
    edit('', makeVipOf(listener))
    navigate('/vips')
  }
  return <RowAction onClick={add}>{t('attention.makeVip')}</RowAction>
}
