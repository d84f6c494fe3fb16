/** The certificate with which a connection has joined the mesh. Empty until a source with `connect` is applied. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { call } from '../../../../webui/src/api/client.ts'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { FailureNote } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import type { MeshView } from '../api-schemas.ts'

const kinds = { missing: 'warn', valid: 'ok', expiring: 'warn', expired: 'bad' } as const

export function MeshCertificate({ connection }: { readonly connection: string | undefined }) {
  const { t } = useTranslation('consul')
  const format = useFormat()
  const { data, error } = useQuery({
    queryKey: ['consul-connect'],
    queryFn: ({ signal }) => call<readonly MeshView[]>('GET', '/consul/connect', { signal }),
    refetchInterval: 5000,
  })
  if (error !== null) return <FailureNote error={error} />
  const mesh = data?.find((one) => one.connection === connection)
  if (mesh === undefined) return null
  const { state, certificate } = mesh
  const time = certificate === null ? '' : format.instant(certificate.notAfterEpochMs)
  return (
    <div data-testid="mesh-certificate" style={{ gridColumn: '1 / -1', order: 1 }}>
      <Status kind={kinds[state]}>{t(`certificate.${state}`, { time })}</Status>
      {certificate !== null && (
        <Text size="xs" c="dimmed" style={{ overflowWrap: 'anywhere' }}>
          {certificate.spiffeId} · {t('roots', { roots: certificate.roots })}
        </Text>
      )}
    </div>
  )
}
