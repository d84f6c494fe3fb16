/** The button and dialog that move the console's own node to other addresses. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Anchor, Button, Stack, Text } from '@mantine/core'
import { IconPencil } from '@tabler/icons-react'
import type { NodeView } from '../../../../node/api/contract/types.ts'
import { call } from '../../api/client.ts'
import { consoleOf } from '../../api/move.ts'
import { Dialog, DialogActions, DialogForm } from '../../display/Dialog.tsx'
import { IconButton } from '../../display/IconButton.tsx'
import { useAction } from '../../display/use-action.ts'
import { LiteralInput } from '../../display/Form.tsx'
import { KeptWarning } from './KeptWarning.tsx'

export function NodeAddress({ node }: { readonly node: NodeView }) {
  const { t } = useTranslation('nodes')
  const [opened, setOpened] = useState(false)
  const title = t('address.title', { name: node.id })
  const close = () => setOpened(false)
  return (
    <>
      <IconButton icon={IconPencil} label={title} onClick={() => setOpened(true)} />
      <Dialog opened={opened} onClose={close} title={title}>
        {opened && <AddressForm node={node} close={close} />}
      </Dialog>
    </>
  )
}

function AddressForm({ node, close }: { readonly node: NodeView; readonly close: () => void }) {
  const { t } = useTranslation('nodes')
  const [body, setBody] = useState({ address: node.address, apiAddress: node.apiAddress })
  const [newConsole, setNewConsole] = useState<string>()
  const { busy, failure, run } = useAction()
  const isChanged = body.address !== node.address || body.apiAddress !== node.apiAddress
  const move = () =>
    run(async () => {
      const moved = await call<{ apiAddress: string; restarting: boolean }>('POST', '/nodes/address', { body })
      if (moved.restarting) setNewConsole(consoleOf(moved.apiAddress))
      else close()
    })
  if (newConsole !== undefined) {
    return (
      <Stack gap="sm" role="status">
        <Text>{t('address.restarting')}</Text>
        <Anchor href={newConsole}>{newConsole}</Anchor>
      </Stack>
    )
  }
  return (
    <DialogForm submit={() => isChanged && void move()}>
      <Text c="dimmed">{t('address.note')}</Text>
      <KeptWarning node={node.id} />
      {(['address', 'apiAddress'] as const).map((field) => (
        <LiteralInput
          key={field}
          label={t(`address.${field}`)}
          value={body[field]}
          onChange={(value) => setBody({ ...body, [field]: value.trim() })}
        />
      ))}
      <DialogActions close={close} failure={failure}>
        <Button type="submit" disabled={!isChanged} loading={busy}>
          {t('address.action')}
        </Button>
      </DialogActions>
    </DialogForm>
  )
}
