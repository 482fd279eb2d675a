import { LockIcon, type LucideIcon, PauseIcon, PlayIcon, RotateCcwIcon, TagIcon } from 'lucide-react'
import { useState } from 'react'

import type { JobSummary } from '../../api/client'
import { mayAct, useAccess } from '../../shell/access'
import { useActOnJobs } from './actOnJobs'
import { LabelDialog } from './LabelDialog'
import { PauseDialog } from './PauseDialog'
import { useText } from './text'

interface Props {
  selected: readonly JobSummary[]
  /** The labels that jobs have, as suggestions. */
  labels: readonly string[]
  /** How many jobs match the filters, but are on other pages. */
  onOtherPages: number
  clear: () => void
}

/** What can be done with the selected jobs. They stay selected, so that paused jobs can be resumed together. */
export function JobsBulk({ selected, labels, onOtherPages, clear }: Props) {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  const { act, busy } = useActOnJobs()
  const [dialog, setDialog] = useState<'pause' | 'label'>()
  const close = () => setDialog(undefined)
  const names = selected.map(job => job.name)
  const saved = selected.flatMap(job => job.saved ?? [])
  const active = saved.filter(job => job.trigger !== 'manual' && !job.paused)
  const interrupts = active.some(job => job.trigger === 'continuous')
  const pause = () => (interrupts ? setDialog('pause') : act('pause', names))
  const noneSaved = !saved.length && t('noneSaved')

  const button = (icon: LucideIcon, text: string, onClick: () => void, whyNot: string | false) => {
    const Icon = may ? icon : LockIcon
    const off = !may || busy || !!whyNot
    return (
      <button className="btn" onClick={off ? undefined : onClick} aria-disabled={off || undefined} title={whyNot || undefined}>
        <Icon className="i" aria-hidden />
        <span>{text}</span>
      </button>
    )
  }
  return (
    <div className="job-actions" role="group" aria-label={t('selected', { count: selected.length })}>
      <span className="strong">{t('selected', { count: selected.length })}</span>
      {button(PauseIcon, t(interrupts ? 'pauseAsk' : 'pause'), pause, !active.length && t('noneActive'))}
      {button(RotateCcwIcon, t('resume'), () => act('resume', names), !saved.some(job => job.paused) && t('nonePaused'))}
      {button(PlayIcon, t('run'), () => act('run', names), noneSaved)}
      {button(TagIcon, t('addLabel'), () => setDialog('label'), noneSaved)}
      {onOtherPages > 0 && <span className="waiting">{t('onOtherPages', { count: onOtherPages })}</span>}
      {!may && <span className="dim">{t('needsOperator')}</span>}
      <button className="btn quiet push" onClick={clear}>
        {t('clear')}
      </button>
      {dialog === 'pause' && <PauseDialog names={names} close={close} />}
      {dialog === 'label' && <LabelDialog selected={selected} labels={labels} close={close} />}
    </div>
  )
}
