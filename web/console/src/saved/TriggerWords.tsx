import { useFormat } from '../i18n/format'
import { useLanguage } from '../i18n/language'
import { useCalendar } from './calendar'
import { type Days, startsOf, type Times } from './starts'
import { useText } from './text'
import type { Trigger } from './triggers'

/** A trigger in a few words. */
export function TriggerWords({ trigger: { trigger, schedule, after } }: { trigger: Trigger }) {
  const t = useText()
  if (after) return t('afterJob', { job: after })
  if (!schedule) return t(trigger === 'continuous' ? 'continuous' : 'manual')
  const starts = startsOf(schedule)
  return starts ? <Schedule {...starts} /> : <code>{schedule}</code>
}

const twoDigits = (n: number) => String(n).padStart(2, '0')
const clock = (minutes: number) => `${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}`

function Schedule({ times, days }: { times: Times; days: Days }) {
  const t = useText()
  const format = useFormat()
  const calendar = useCalendar()
  const isChinese = useLanguage() === 'zh'
  const list = (parts: string[]) => (isChinese ? parts.join('、') : format.list(parts))
  const dayWords = () => {
    if (days.kind === 'weekly') return list(days.days.map(calendar.weekday))
    if (days.kind === 'monthly') return list(days.days.map(String))
    return days.kind === 'yearly' ? calendar.date(`2023-${twoDigits(days.month)}-${twoDigits(days.day)}`) : ''
  }
  const paceWords = (pace: Exclude<Times, { kind: 'at' }>) => {
    if (pace.kind === 'hourly') return t('hourlyAt', { time: list(pace.minutes.map(minute => t('ofHour', { minute: twoDigits(minute) }))) })
    const { gap, first, last } = pace
    const unit = gap % 60 === 0 ? 'everyHour' : 'everyMinute'
    const count = unit === 'everyHour' ? gap / 60 : gap
    const every = count === 1 ? t(unit) : t(`${unit}s`, { count })
    if (last !== undefined) return t('paceBetween', { every, first: clock(first), last: clock(last) })
    return first ? t('paceFrom', { every, first: clock(first) }) : every
  }
  if (times.kind === 'at') return t(`${days.kind}At`, { day: dayWords(), time: list(times.times.map(clock)) })
  return days.kind === 'daily' ? paceWords(times) : t(`${days.kind}Pace`, { day: dayWords(), pace: paceWords(times) })
}
