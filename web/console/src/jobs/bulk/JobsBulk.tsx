import { LockIcon, type LucideIcon, PauseIcon, PlayIcon, RotateCcwIcon, TagIcon, Trash2Icon } from 'lucide-react'
import { useState } from 'react'

import { mayAct, useAccess } from '../../shell/access'
import { ActionDialog } from './ActionDialog'
import type { Match } from './jobSelection'
import { LabelDialog } from './LabelDialog'
import { useActAtOnce } from './Outcome'
import { useText } from './text'

interface Props {
  selected: readonly Match[]
  /** The labels that jobs have, as suggestions. */
  labels: readonly string[]
  /** How many of the selected jobs the page does not show. */
  elsewhere: number
  /** Opens the dialog that deletes them, which outlives the selection. */
  remove: (names: readonly string[]) => void
  clear: () => void
}

/** What can be done with the selected jobs. They stay selected, so that paused jobs can be resumed together. */
export function JobsBulk({ selected, labels, elsewhere, remove, clear }: Props) {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  const { act, busy, outcome } = useActAtOnce()
  const [dialog, setDialog] = useState<'pause' | 'label'>()
  const close = () => setDialog(undefined)
  const names = selected.map(job => job.name)
  const triggers = new Set(selected.flatMap(job => job.trigger ?? []))
  const interrupts = triggers.has('continuous')
  const pause = () => (interrupts ? setDialog('pause') : act('pause', names))
  const noneSaved = !triggers.size && t('noneSaved')
  const noTrigger = [...triggers].every(trigger => trigger === 'manual') && t('noneTriggered')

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
      {button(PauseIcon, t(interrupts ? 'pauseAsk' : 'pause'), pause, noTrigger)}
      {button(RotateCcwIcon, t('resume'), () => act('resume', names), noTrigger)}
      {button(PlayIcon, t('run'), () => act('run', names), noneSaved)}
      {button(TagIcon, t('addLabel'), () => setDialog('label'), noneSaved)}
      {button(Trash2Icon, t('remove'), () => remove(names), noneSaved)}
      {elsewhere > 0 && <span className="dim">{t('elsewhere', { count: elsewhere })}</span>}
      {!may && <span className="dim">{t('needsOperator')}</span>}
      <button className="btn quiet push" onClick={clear}>
        {t('clear')}
      </button>
      {dialog === 'pause' && <ActionDialog action="pause" names={names} close={close} />}
      {dialog === 'label' && <LabelDialog selected={selected} labels={labels} close={close} />}
      {outcome}
    </div>
  )
}
