import './saved.css'

import { useState } from 'react'

import { useChange } from '../api/change'
import { FormDialog, Refusal } from '../components/FormDialog'
import { RoleButton } from '../components/RoleButton'
import { actOn, useSaved } from './saved'
import { useText } from './text'

type Status = 'running' | 'stopped' | 'canceled' | 'finished'

/** The newest backfill of a saved job, if it has had one, with the buttons that resume and cancel it. */
export function BackfillProgress({ name }: { name: string }) {
  const t = useText()
  const { run, error } = useChange()
  const [canceling, setCanceling] = useState(false)
  const backfill = useSaved(name).data?.backfill
  if (!backfill) return null
  const { from, to, finished_runs: done, total_runs: total } = backfill
  const status = backfill.status as Status
  const open = status === 'running' || status === 'stopped'
  return (
    <section className="backfill-progress">
      <div>
        <h2 className={status === 'stopped' ? 'failed' : undefined}>{t(`backfill_${status}`, { done, total })}</h2>
        <p className="dim">{t('backfillDates', { from, to })}</p>
        {status === 'stopped' && <p>{t('backfillProblem', { problem: backfill.problem ?? '' })}</p>}
        <Refusal error={error} />
      </div>
      <div className="row">
        {status === 'stopped' && (
          <RoleButton needs="operator" className="primary" onClick={() => void run(() => actOn(name, 'resume_backfill'))}>
            {t('resumeBackfill')}
          </RoleButton>
        )}
        {open && (
          <RoleButton needs="operator" onClick={() => setCanceling(true)}>
            {t('cancelBackfillAsk')}
          </RoleButton>
        )}
      </div>
      {open && (
        <span className="meter" role="progressbar" aria-label={t('backfill')} aria-valuenow={done} aria-valuemax={total}>
          <i style={{ width: `${(100 * done) / total}%` }} />
        </span>
      )}
      {canceling && (
        <FormDialog
          title={t('cancelBackfillTitle', { job: name })}
          close={() => setCanceling(false)}
          send={() => actOn(name, 'cancel_backfill')}
          action={t('cancelBackfill')}
          keep={t('keepBackfill')}
          destructive
        >
          <p>{t('cancelBackfillEffect')}</p>
        </FormDialog>
      )}
    </section>
  )
}
