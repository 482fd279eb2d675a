import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { Link, useNavigate } from 'react-router'

import { api, type Effect, type Job, Problem } from '../../api/client'
import { alwaysNew, get, keyOf } from '../../api/queries'
import { Dialog } from '../../components/Dialog'
import { notify } from '../../components/Notice'
import { useFormat } from '../../i18n/format'
import { destroys, iconOf, sentence } from './lines'
import { useText } from './text'

export type Action = 'savepoint' | 'cancel' | 'restore' | 'rerun'

/** An action to confirm. */
export interface Asked {
  action: Action
  /** Of a restore; undefined: the newest. */
  checkpoint?: number
}

interface Props {
  job: Pick<Job, 'job_id' | 'job_name' | 'status' | 'state'>
  /** Undefined: the dialog is closed. */
  asked: Asked | undefined
  close: () => void
  /** Called after the action. */
  acted?: () => void
  /** The job is saved, so canceling ends only this run. */
  isSaved?: boolean
}

/** Says what an action does to a job, and does it. */
export function ActionDialog({ job, asked, close, acted, isSaved }: Props) {
  const t = useText()
  const { effect, error, act, busy, reset } = useAction(job, asked)
  const action = asked?.action ?? 'cancel'
  const stops = action === 'cancel' || action === 'savepoint'
  const wording = action === 'cancel' && isSaved ? 'cancelRun' : action
  const why = useId()
  const end = () => {
    reset()
    close()
  }
  const go = async () => {
    if (!(await act())) return
    acted?.()
    end()
  }
  const title = asked?.checkpoint
    ? t('restoreFromTitle', { job: job.job_name, id: String(asked.checkpoint) })
    : t(`${wording}Title`, { job: job.job_name })
  return (
    <Dialog
      title={title}
      opened={!!asked}
      close={end}
      actions={
        <>
          <button className="btn" onClick={end} data-autofocus aria-describedby={why}>
            {t(effect?.allowed === false ? 'close' : stops || runs(job) ? 'keepRunning' : 'notNow')}
          </button>
          <button className={action === 'cancel' || destroys(effect?.lines ?? []) ? 'btn destroy' : 'btn primary'} disabled={!effect?.allowed || busy} onClick={() => void go()}>
            {t(busy && runs(job) && action === 'restore' ? 'stopping' : `${wording}Do`)}
          </button>
        </>
      }
    >
      <div id={why} className="effects" aria-live="polite" aria-busy={!effect && !error}>
        {effect?.allowed === false ? <p>{stops ? t('ended') : effect.reason}</p> : effect ? <Lines effect={effect} /> : !error && <span className="bone" style={{ width: '80%' }} />}
      </div>
      {asked && (
        <p>
          <Link to="/manual/jobs" target="_blank">
            {t('learnMore')}
          </Link>
        </p>
      )}
      {error && (
        <p className="failed" role="alert">
          {error}
        </p>
      )}
    </Dialog>
  )
}

function runs({ state }: Props['job']) {
  return state === 'running' || state === 'waiting'
}

/** What an action keeps and loses. */
export function Lines({ effect }: { effect: Effect }) {
  const t = useText()
  const format = useFormat()
  return (
    <ul className="effects">
      {effect.lines.map(line => {
        const [Icon, color] = iconOf(line)
        return (
          <li key={line.code}>
            <Icon className={`i ${color}`} aria-hidden />
            <span>{sentence(line, t, format)}</span>
          </li>
        )
      })}
    </ul>
  )
}

function useAction(job: Props['job'], asked: Asked | undefined) {
  const t = useText()
  const client = useQueryClient()
  const navigate = useNavigate()
  const [problem, setProblem] = useState<string>()
  /** What was confirmed, while it happens. */
  const [going, setGoing] = useState<Effect>()
  const init = { params: { path: { job: job.job_id }, query: { action: asked?.action ?? '', ...(asked?.checkpoint && { checkpoint: String(asked.checkpoint) }) } } }
  // Always new, and again when the job's status changes: people decide by it.
  const { data, error, refetch } = useQuery<Effect, Problem>({
    queryKey: [...keyOf('/jobs/{job}/effect', init), job.status],
    queryFn: ({ signal }) => get('/jobs/{job}/effect', init, signal),
    enabled: !!asked && !going,
    ...alwaysNew,
  })
  const act = async () => {
    if (!asked) return false
    setGoing(data)
    setProblem(undefined)
    try {
      const { data: answer } = await api.POST('/jobs/{job}/actions', { params: { path: { job: job.job_id } }, body: { ...asked, status: job.status, stop: asked.action === 'restore' && runs(job) } })
      notify(t(`${asked.action}Done`, { job: job.job_name }))
      if (answer && answer.job_id !== job.job_id) void navigate(`/jobs/${answer.job_id}`)
      return true
    } catch (failed) {
      const { body, message, unreachable } = failed instanceof Problem ? failed : new Problem(0, {})
      setProblem(unreachable ? t('unreachable') : body.code === 'changed_meanwhile' ? t('changed') : body.code === 'stopped_not_restored' ? t('notRestored') : message)
      void refetch()
      return false
    } finally {
      setGoing(undefined)
      void client.invalidateQueries({ queryKey: keyOf('/jobs/{job}', { params: { path: { job: job.job_id } } }) })
    }
  }
  return { effect: going ?? data, error: problem ?? error?.message, act, busy: !!going, reset: () => setProblem(undefined) }
}
