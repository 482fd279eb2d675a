import { CopyIcon, RotateCcwIcon } from 'lucide-react'

import { api } from '../../api/client'
import { FormDialog } from '../../components/FormDialog'
import { notify } from '../../components/Notice'
import { Effect } from '../../saved/Effect'
import { useText } from './text'

interface Props {
  name: string
  /** The ID of any run of the job. */
  run: string
  close: () => void
}

/** Asks before a job forgets which rows and files it has delivered. */
export function ResetCursors({ name, run, close }: Props) {
  const t = useText()
  const send = async () => {
    await api.DELETE('/jobs/{job}/cursors', { params: { path: { job: run } } })
    notify(t('resetDone', { job: name }))
  }
  return (
    <FormDialog title={t('resetTitle', { job: name })} close={close} send={send} action={t('reset')} keep={t('resetKeep')} destructive>
      <ul className="effects">
        <Effect icon={RotateCcwIcon}>{t('resetCopies')}</Effect>
        <Effect icon={CopyIcon} color="failed">
          {t('resetDuplicates')}
        </Effect>
      </ul>
    </FormDialog>
  )
}
