import { useCalendar } from './calendar'
import { repetitionOf } from './cron'
import { useText } from './text'
import type { Trigger } from './triggers'

/** A trigger in a few words. */
export function TriggerWords({ trigger: { trigger, schedule, after } }: { trigger: Trigger }) {
  const t = useText()
  if (after) return t('afterJob', { job: after })
  if (!schedule) return t(trigger === 'continuous' ? 'continuous' : 'manual')
  const { repeat, time, day } = repetitionOf(schedule)
  switch (repeat) {
    case 'custom':
      return <code>{schedule}</code>
    case 'quarterly':
      return t('quarterly')
    case 'hourly':
      return t('hourlyAt', { time: time.slice(3) })
    case 'weekly':
      return <Weekly day={day} time={time} />
    default:
      return t(`${repeat}At`, { time })
  }
}

function Weekly({ day, time }: { day: number; time: string }) {
  return useText()('weeklyAt', { day: useCalendar().weekday(day), time })
}
