import { ActivityIcon, CalendarClockIcon, CornerDownRightIcon, MousePointerClickIcon } from 'lucide-react'

import { Choice } from '../components/Choice'
import { AfterFields } from './AfterFields'
import { ScheduleFields } from './ScheduleFields'
import { useText } from './text'
import { type Trigger, triggerOfKind } from './triggers'
import { TriggerWords } from './TriggerWords'

export type { Trigger }

const icons = { manual: MousePointerClickIcon, schedule: CalendarClockIcon, after: CornerDownRightIcon, continuous: ActivityIcon }
type Kind = keyof typeof icons

/** A trigger in a few words, with its icon. */
export function TriggerText(trigger: Trigger) {
  const Icon = icons[(trigger.trigger ?? 'manual') as Kind]
  return (
    <span className="route trigger-words" title={[trigger.schedule, trigger.timezone].join(' ').trim() || undefined}>
      <Icon className="i" aria-hidden />
      <TriggerWords trigger={trigger} />
    </span>
  )
}

interface Props {
  value: Trigger
  change: (value: Trigger) => void
  /** Of the job, if it is saved already. */
  name?: string
}

/** The choice of a trigger, with its fields. Only a streaming job can be continuous. */
export function TriggerFields({ streaming, ...details }: Props & { streaming: boolean }) {
  const t = useText()
  const { value, change } = details
  const kinds = (Object.keys(icons) as Kind[]).filter(kind => kind !== 'continuous' || streaming)
  return (
    <>
      <div className="row">
        <Choice<string>
          label={t('trigger')}
          value={value.trigger ?? 'manual'}
          choose={kind => change(triggerOfKind(kind, value))}
          options={kinds.map(kind => [kind, t(kind)])}
        />
      </div>
      <TriggerDetails {...details} />
    </>
  )
}

/** The fields of a trigger whose kind is chosen elsewhere, with triggerOfKind. */
export function TriggerDetails(props: Props) {
  if (props.value.trigger === 'schedule') return <ScheduleFields {...props} />
  if (props.value.trigger === 'after') return <AfterFields {...props} />
  return null
}
