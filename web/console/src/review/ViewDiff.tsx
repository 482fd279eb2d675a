import './review.css'

import { useQuery } from '@tanstack/react-query'
import { FileCodeIcon } from 'lucide-react'
import { useState } from 'react'

import type { Problem, SavedDetails } from '../api/client'
import { alwaysNew, get } from '../api/queries'
import { Failure } from '../components/Blank'
import { Dialog } from '../components/Dialog'
import { Bones } from '../job/Bones'
import { Changes } from '../job/code/Code'
import { around, diff } from '../job/code/diff'
import { omitted, withoutSecrets } from '../submit/secrets'
import type { Proposal } from './paths'
import { useText } from './text'

/** The button, for the header above ReviewChanges, that shows how a file differs from the job's current version. */
export function ViewDiff({ name, version, file }: Proposal) {
  const t = useText()
  const [opened, open] = useState(false)
  const { data: job, error, refetch } = useQuery<SavedDetails, Problem>({
    queryKey: ['diff', name],
    queryFn: () => get('/saved-jobs/{name}', { params: { path: { name } } }),
    enabled: opened,
    ...alwaysNew,
  })
  if (!version) return null
  const close = () => open(false)
  const title = t('diffTitle', { version: job?.version ?? version })
  const closeButton = (
    <button type="button" className="btn" onClick={close}>
      {t('close')}
    </button>
  )
  return (
    <>
      <button type="button" className="btn quiet" onClick={() => open(true)}>
        <FileCodeIcon className="i" aria-hidden />
        <span>{t('viewDiff')}</span>
      </button>
      <Dialog title={title} opened={opened} close={close} drawer>
        <form onSubmit={e => e.preventDefault()}>
          <div className="file-diff">
            {error && <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />}
            {job ? <Diff before={job.text} file={file} /> : !error && <Bones lines={6} />}
          </div>
          <div className="acts">{closeButton}</div>
        </form>
      </Dialog>
    </>
  )
}

/** A secret that was typed into the editor looks like a stored one. */
const concealed = (text: string) => withoutSecrets(text).replaceAll(omitted, '******')

function Diff({ before, file }: { before: string; file: Proposal['file'] }) {
  const t = useText()
  const changes = around(diff(concealed(before), concealed(file.text)))
  if (!changes.length) return <p className="dim">{t('noDiff')}</p>
  return <Changes changes={changes} format={file.format} label={t('jobFile')} />
}
