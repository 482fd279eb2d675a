/** A schedule as the form shows it. time is HH:MM; an hourly schedule uses only its minutes. */
export interface Repetition {
  repeat: 'hourly' | 'daily' | 'weekdays' | 'custom'
  time: string
}

/** Reads a cron expression. All but three common forms are custom. */
export function repetitionOf(cron: string): Repetition {
  const [, minute, hour, days] = /^([0-5]?\d) (\*|[01]?\d|2[0-3]) \* \* (\*|1-5)$/.exec(cron) ?? []
  if (!minute || !hour || (hour === '*' && days !== '*')) return { repeat: 'custom', time: '02:00' }
  return { repeat: hour === '*' ? 'hourly' : days === '*' ? 'daily' : 'weekdays', time: `${hour.replace('*', '2').padStart(2, '0')}:${minute.padStart(2, '0')}` }
}

/** Writes a cron expression. */
export function cronOf({ repeat, time }: Repetition): string {
  const [hour = 0, minute = 0] = time.split(':').map(Number)
  return `${minute} ${repeat === 'hourly' ? '*' : hour} * * ${repeat === 'weekdays' ? '1-5' : '*'}`
}
