import './saved.css'

import { ActivityIcon, CalendarClockIcon, CornerDownRightIcon, MousePointerClickIcon } from 'lucide-react'
import { useState } from 'react'

import type { SavedJob } from '../api/client'
import { useGet } from '../api/queries'
import { Choice } from '../components/Choice'
import { Field } from '../components/Field'
import { Select } from '../components/Select'
import { Time } from '../components/Time'
import { cronOf, type Repetition, repetitionOf } from './cron'
import { useText } from './text'

/** When a saved job starts. */
export type Trigger = Pick<SavedJob, 'trigger' | 'schedule' | 'timezone' | 'after' | 'after_failure'>

const zones = ['UTC', ...Intl.supportedValuesOf('timeZone')]

/** A trigger in a few words. */
export function TriggerText({ trigger, schedule = '', timezone, after }: Trigger) {
  const t = useText()
  if (after)
    return (
      <span className="route">
        <CornerDownRightIcon className="i" aria-hidden />
        {t('afterJob', { job: after })}
      </span>
    )
  const { repeat, time } = repetitionOf(schedule)
  const Icon = schedule ? CalendarClockIcon : trigger === 'continuous' ? ActivityIcon : MousePointerClickIcon
  return (
    <span className="route" title={timezone}>
      <Icon className="i" aria-hidden />
      {!schedule ? t(trigger === 'continuous' ? 'continuous' : 'manual') : repeat === 'custom' ? <code>{schedule}</code> : t(`${repeat}At`, { time: repeat === 'hourly' ? time.slice(3) : time })}
    </span>
  )
}

interface Props {
  value: Trigger
  change: (value: Trigger) => void
}

/** The fields of a trigger. Only a streaming job can be continuous. `after` is the job that this one is saved to run after. */
export function TriggerFields({ value, change, streaming, after }: Props & { streaming: boolean; after?: string }) {
  const t = useText()
  const { trigger = 'manual', after_failure } = value
  const kinds = (['manual', 'schedule', 'continuous'] as const).filter(kind => kind !== 'continuous' || streaming)
  const options: [string, string][] = kinds.map(kind => [kind, t(kind)])
  if (after) options.push(['after', t('afterJob', { job: after })])
  const choose = (kind: string) =>
    kind !== trigger && change({ trigger: kind, after_failure, ...(kind === 'schedule' && { schedule: '0 2 * * *', timezone: Intl.DateTimeFormat().resolvedOptions().timeZone }) })
  return (
    <>
      <div className="row">
        <Choice<string> label={t('trigger')} value={trigger} choose={choose} options={options} />
      </div>
      {trigger === 'schedule' && <ScheduleFields value={value} change={change} />}
      {trigger !== 'manual' && (
        <Select
          label={t('afterFailure')}
          value={after_failure ?? 'restart'}
          choose={chosen => change({ ...value, after_failure: chosen })}
          options={[
            ['restart', t(trigger === 'continuous' ? 'stayFailed' : 'startNew')],
            ['resume', t(trigger === 'continuous' ? 'resumeSoon' : 'resumeFirst')],
          ]}
        />
      )}
    </>
  )
}

function ScheduleFields({ value, change }: Props) {
  const t = useText()
  const { schedule = '', timezone = 'UTC' } = value
  const [{ repeat, time }, setRepetition] = useState(() => repetitionOf(schedule))
  const next = useGet('/next-starts', { params: { query: { schedule, timezone } } }).data
  const set = (repetition: Repetition) => {
    setRepetition(repetition)
    if (repetition.repeat !== 'custom') change({ ...value, schedule: cronOf(repetition) })
  }
  return (
    <>
      <div className="field-row">
        <Select label={t('repeat')} value={repeat} choose={chosen => set({ repeat: chosen, time })} options={(['hourly', 'daily', 'weekdays', 'custom'] as const).map(r => [r, t(r)] as const)} />
        {repeat === 'custom' ? (
          <Field label={t('cron')} required value={schedule} onChange={e => change({ ...value, schedule: e.target.value })} />
        ) : repeat === 'hourly' ? (
          <Field label={t('minute')} required type="number" min={0} max={59} value={Number(time.slice(3))} onChange={e => set({ repeat, time: `02:${e.target.value.padStart(2, '0')}` })} />
        ) : (
          <Field label={t('at')} required pattern="[0-9]{1,2}:[0-9]{2}" placeholder="02:00" value={time} onChange={e => set({ repeat, time: e.target.value })} />
        )}
        <Select label={t('timezone')} value={timezone} choose={chosen => change({ ...value, timezone: chosen })} options={[...new Set([...zones, timezone])].map(zone => [zone, zone])} />
      </div>
      <div className="next-starts" role="status">
        <b>{t('nextStarts')}</b>
        {next?.problem && <p className="failed">{next.problem}</p>}
        <ul>
          {next?.starts_ms.map(ms => (
            <li key={ms}>
              <Time ms={ms} />
            </li>
          ))}
        </ul>
        <p className="dim">{t('scheduleRules')}</p>
      </div>
    </>
  )
}
