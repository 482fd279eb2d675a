/** The starts of one day. Times are minutes since midnight. */
export type Times =
  | { kind: 'at'; times: number[] }
  /** At these minutes of every hour. */
  | { kind: 'hourly'; minutes: number[] }
  /** Evenly spaced. Without last, the pace continues past midnight. */
  | { kind: 'every'; gap: number; first: number; last?: number }

/** The days with starts. Sunday is 0, and January is 1. */
export type Days = { kind: 'daily' | 'weekdays' } | { kind: 'weekly' | 'monthly'; days: number[] } | { kind: 'yearly'; month: number; day: number }

const named = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
])
const monthNames = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const dayNames = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat']
/** A sentence lists at most so many times or days of the month. */
const mostListed = 4
const daysOfEveryMonth = 28
const minutesOfDay = 24 * 60

/** When a cron expression starts a job, or undefined if a few words cannot say that exactly. */
export function startsOf(cron: string): { times: Times; days: Days } | undefined {
  const fields = (named.get(cron.trim()) ?? cron).trim().toLowerCase().replaceAll('?', '*').split(/\s+/)
  if (fields.length !== 5) return undefined
  const [minute, hour, day, month, weekday] = fields as [string, string, string, string, string]
  const times = timesOf(valuesOf(minute, 0, 59), valuesOf(hour, 0, 23))
  const days = daysOf(day, month, weekday)
  return times && days && { times, days }
}

/** The values of a field in ascending order. There are none if a part is unknown, or is a range that wraps around. */
function valuesOf(field: string, min: number, max: number, names: string[] = []): number[] {
  const numberOf = (text: string) => (names.includes(text) ? min + names.indexOf(text) : Number(text))
  const values = new Set<number>()
  for (const part of field.split(',')) {
    const match = /^(?:\*|(\d+|[a-z]{3})(?:-(\d+|[a-z]{3}))?)(?:\/([1-9]\d*))?$/.exec(part)
    if (!match) return []
    const [, from, to, step] = match
    const first = from ? numberOf(from) : min
    const end = from && !step ? first : max
    const last = to ? numberOf(to) : end
    const isValid = min <= first && first <= last && last <= max
    if (!isValid) return []
    for (let value = first; value <= last; value += Number(step ?? 1)) values.add(value)
  }
  return [...values].sort((a, b) => a - b)
}

function timesOf(minutes: number[], hours: number[]): Times | undefined {
  const times = hours.flatMap(hour => minutes.map(minute => hour * 60 + minute))
  if (!times.length) return undefined
  if (times.length <= 2) return { kind: 'at', times }
  const first = times[0]!
  const gap = times[1]! - first
  const isEven = times.every((time, i) => time === first + i * gap)
  const isAllDay = isEven && gap * times.length === minutesOfDay
  if (isAllDay && gap !== 60) return { kind: 'every', gap, first }
  if (hours.length === 24 && minutes.length <= mostListed) return { kind: 'hourly', minutes }
  if (times.length <= mostListed) return { kind: 'at', times }
  return isEven ? { kind: 'every', gap, first, last: times.at(-1) } : undefined
}

function daysOf(day: string, month: string, weekday: string): Days | undefined {
  const eitherSuffices = day !== '*' && weekday !== '*'
  const hasStep = weekday.includes('/') // whether it reaches Sunday as day 7 depends on its spelling
  if (eitherSuffices || hasStep) return undefined
  const days = valuesOf(day, 1, 31)
  const months = valuesOf(month, 1, 12, monthNames)
  const listed = valuesOf(weekday, 0, 7, dayNames)
  const weekdays = [1, 2, 3, 4, 5, 6, 0].filter(wanted => listed.some(value => value % 7 === wanted))
  if (!days.length || !weekdays.length) return undefined
  const inEveryMonth = days.at(-1)! <= daysOfEveryMonth
  if (months.length === 1 && days.length === 1) {
    const inEveryYear = inEveryMonth || months[0] !== 2
    return inEveryYear ? { kind: 'yearly', month: months[0]!, day: days[0]! } : undefined
  }
  if (months.length < 12) return undefined
  if (days.length < 31) return inEveryMonth && days.length <= mostListed ? { kind: 'monthly', days } : undefined
  if (weekdays.length === 7) return { kind: 'daily' }
  return weekdays.join() === '1,2,3,4,5' ? { kind: 'weekdays' } : { kind: 'weekly', days: weekdays }
}
