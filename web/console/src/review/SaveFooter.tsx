import { type ReactNode, useState } from 'react'

import { useChange } from '../api/change'
import { FlowFooter } from '../components/Flow'
import { FormDialog, Refusal } from '../components/FormDialog'
import { ConfirmDeletions, DeletesData, type Deletion } from './Deletions'
import { mirroredTargets } from './plan'
import { problemsOf } from './Refused'
import { useText } from './text'
import { hasPosition, type Trial } from './usePlan'

interface Props {
  trial: Trial
  /** The trial is being replaced. */
  planning: boolean
  replan: () => Promise<unknown>
  /** Those that the user has chosen. */
  deletions: readonly Deletion[]
  save: () => Promise<void>
  back: ReactNode
}

/** The footer of Review changes. It asks before a save that deletes data or discards the position. */
export function SaveFooter({ trial, planning, replan, deletions, save, back }: Props) {
  const t = useText()
  const { run, busy, error } = useChange()
  const [asking, setAsking] = useState(false)
  const { job, request, result, check } = trial
  if (!result) {
    return (
      <FlowFooter back={back} status={planning ? t('planning') : t('fixToSave', { count: problemsOf(trial).length })}>
        <button type="button" className="btn" aria-disabled={planning} onClick={() => planning || void replan()}>
          {t('checkAgain')}
        </button>
        <button type="button" className="btn primary" aria-disabled>
          {t(hasPosition(job) ? 'saveAndApply' : 'save')}
        </button>
      </FlowFooter>
    )
  }

  const startsOver = request.apply === 'start_over'
  const replaced = check?.plan?.vertices.flatMap(vertex => vertex.deletes ?? []) ?? []
  const losses = [
    ...deletions.map(deletion => deletion.title),
    ...mirroredTargets(result.plan).map(targets => t('mirrorDeletes', { targets })),
    ...(result.starts ? replaced : []).map(targets => t('runsDelete', { targets })),
  ]
  const asks = startsOver || losses.length > 0
  const close = () => setAsking(false)
  const begin = () => {
    if (planning) return
    if (asks) setAsking(true)
    else void run(save)
  }
  const action = () => {
    if (startsOver) return t('saveAndStartOver')
    if (asks) return t('saveAndDelete')
    return t(result.starts ? 'saveAndApply' : 'save')
  }
  const status = () => {
    if (planning) return t('planning')
    if (error) return <Refusal error={error} />
    return losses.length === 0 && replaced.length > 0 ? t('runsDeleteData') : <DeletesData deletes={losses.length > 0} />
  }
  return (
    <FlowFooter back={back} status={status()}>
      <button type="button" className={asks ? 'btn destroy' : 'btn primary'} aria-disabled={planning || busy} onClick={begin}>
        {action()}
      </button>
      {asking && !startsOver && <ConfirmDeletions losses={losses} send={save} close={close} />}
      {asking && startsOver && (
        <FormDialog
          title={t('startOverTitle', { job: result.name })}
          close={close}
          send={save}
          action={t('apply_start_over')}
          keep={t('keepPosition')}
          destructive
        >
          <p>{t('startOverEffect')}</p>
          {losses.map((loss, i) => (
            <p key={i} className="failed">
              {loss}
            </p>
          ))}
        </FormDialog>
      )}
    </FlowFooter>
  )
}
