import { useState } from 'react'

import { api, type Issue } from '../api/client'
import { useGet } from '../api/queries'
import { Failure } from '../components/Blank'
import { Command } from '../components/Command'
import { Dialog } from '../components/Dialog'
import { FormDialog } from '../components/FormDialog'
import { RoleButton } from '../components/RoleButton'
import { useFormat } from '../i18n/format'
import { useText } from './text'

type Cleanup = NonNullable<Issue['cleanup']>

/** What a changed or deleted job has yet to delete: why, how to do it by hand, and a way to keep it. */
export default function Cleanups({ job, close }: { job: string; close: () => void }) {
  const t = useText()
  const { data, error, refetch } = useGet('/cleanups', undefined, { every: 5000 })
  const [dismissing, setDismissing] = useState<Cleanup>()
  if (dismissing) return <Dismiss cleanup={dismissing} close={() => setDismissing(undefined)} />
  const cleanups = data?.filter(cleanup => cleanup.job === job)
  const closeButton = (
    <button className="btn" onClick={close} data-autofocus>
      {t('close')}
    </button>
  )
  return (
    <Dialog title={t('cleanupsOf', { job })} opened close={close} actions={closeButton}>
      {error && <Failure title={t('cleanupsFailed')} error={error} retry={() => void refetch()} />}
      {!data && !error && <span className="bone" style={{ width: '80%' }} />}
      {cleanups?.length === 0 && <p>{t('noCleanups')}</p>}
      {cleanups?.map(cleanup => <Pending key={cleanup.id} cleanup={cleanup} dismiss={() => setDismissing(cleanup)} />)}
    </Dialog>
  )
}

function Pending({ cleanup: { name, problem, next_attempt_ms: next, statement }, dismiss }: { cleanup: Cleanup; dismiss: () => void }) {
  const t = useText()
  const format = useFormat()
  return (
    <section className="cleanup">
      <b translate="no">{name}</b>
      {problem && <p>{problem}</p>}
      {!!next && <p className="dim">{t('cleanupNext', { time: format.time(next) })}</p>}
      {statement && <p className="dim">{t('cleanupByHand')}</p>}
      {statement && <Command text={statement} />}
      <RoleButton needs="operator" className="small" onClick={dismiss}>
        {t('dismissAsk')}
      </RoleButton>
    </section>
  )
}

function Dismiss({ cleanup, close }: { cleanup: Cleanup; close: () => void }) {
  const t = useText()
  const send = () => api.DELETE('/cleanups/{cleanup}', { params: { path: { cleanup: cleanup.id } } })
  return (
    <FormDialog title={t('dismissTitle')} close={close} send={send} action={t('dismiss')} keep={t('keepCleanup')}>
      <p>{t('dismissEffect', { name: cleanup.name })}</p>
    </FormDialog>
  )
}
