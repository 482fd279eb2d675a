/** The ways in which the form lets a schedule repeat. */
export const repeats = ['weekdays', 'daily', 'hourly', 'quarterly', 'weekly', 'custom'] as const

/** A schedule as the form shows it. */
export interface Repetition {
  repeat: (typeof repeats)[number]
  /** HH:MM. An hourly schedule uses only the minutes. */
  time: string
  /** Of a weekly schedule; Sunday is 0. */
  day: number
}

const everyQuarterHour = '*/15 * * * *'
const defaults: Repetition = { repeat: 'custom', time: '02:00', day: 1 }

/** Reads a cron expression. All but the common forms are custom. */
export function repetitionOf(cron: string): Repetition {
  if (cron === everyQuarterHour) return { ...defaults, repeat: 'quarterly' }
  const [, minute, hour, days] = /^([0-5]?\d) (\*|[01]?\d|2[0-3]) \* \* (\*|1-5|[0-6])$/.exec(cron) ?? []
  if (!minute || !hour) return defaults
  const time = `${hour.replace('*', '2').padStart(2, '0')}:${minute.padStart(2, '0')}`
  if (hour === '*') return days === '*' ? { ...defaults, repeat: 'hourly', time } : defaults
  if (days === '*') return { ...defaults, repeat: 'daily', time }
  if (days === '1-5') return { ...defaults, repeat: 'weekdays', time }
  return { repeat: 'weekly', time, day: Number(days) }
}

/** Writes a cron expression. */
export function cronOf({ repeat, time, day }: Repetition): string {
  const [hour = 0, minute = 0] = time.split(':').map(Number)
  switch (repeat) {
    case 'quarterly':
      return everyQuarterHour
    case 'hourly':
      return `${minute} * * * *`
    case 'weekdays':
      return `${minute} ${hour} * * 1-5`
    case 'weekly':
      return `${minute} ${hour} * * ${day}`
    default:
      return `${minute} ${hour} * * *`
  }
}
