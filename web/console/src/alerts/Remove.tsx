import { api } from '../api/client'
import { FormDialog } from '../components/FormDialog'
import { useText } from './text'

/** Confirms the deletion of a rule or a channel. */
export function Remove({ of, name, close }: { of: 'rules' | 'channels'; name: string; close: () => void }) {
  const t = useText()
  const send = () => api.DELETE(`/alerts/${of}/{name}`, { params: { path: { name } } })
  return (
    <FormDialog title={t('removeTitle', { name })} close={close} send={send} action={t('remove', { name })} keep={t('keep', { name })} destructive>
      <p>{t('removeEffect')}</p>
    </FormDialog>
  )
}
