import { DownloadIcon, FileCodeIcon } from 'lucide-react'

import type { Guided, JobFile } from '../api/client'
import { Dialog } from '../components/Dialog'
import { download } from '../components/download'
import { Refusal } from '../components/FormDialog'
import { Bones } from '../job/Bones'
import { Code } from '../job/code/Code'
import { useDraft } from './draft'
import { useText } from './text'

interface Props {
  job: Guided
  close: () => void
  openEditor: (file: JobFile) => void
}

/** The job file of the choices so far. */
export function FileDrawer({ job, close, openEditor }: Props) {
  const t = useText()
  const { data: file, error } = useDraft(job, undefined, !!job.target)
  const actions = (
    <>
      {file && (
        <button className="btn wizard-download" onClick={() => download(new Blob([file.text]), `${job.name}.conf`)}>
          <DownloadIcon className="i" aria-hidden />
          <span>{t('download')}</span>
        </button>
      )}
      <button className="btn" onClick={close}>
        {t('close')}
      </button>
      {file && (
        <button className="btn" onClick={() => openEditor(file)}>
          <FileCodeIcon className="i" aria-hidden />
          <span>{t('openEditor')}</span>
        </button>
      )}
    </>
  )
  return (
    <Dialog title={t('file')} opened close={close} actions={actions} drawer>
      <div>
        {!job.target && <p className="dim">{t('noFileYet')}</p>}
        {job.target && !file && !error && <Bones lines={8} />}
        <Refusal error={error?.message} />
        {file && <Code text={file.text} format={file.format} label={t('file')} />}
      </div>
    </Dialog>
  )
}
