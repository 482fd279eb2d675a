import { useFormat } from '../i18n/format'
import { tag, useLanguage } from '../i18n/language'
import { useNow } from '../i18n/now'
import { useText } from './text'

/** How many calendar days lie between two times, in the browser's time zone. */
export function daysBetween(from: number, to: number): number {
  const midnight = (ms: number) => new Date(ms).setHours(0, 0, 0, 0)
  return Math.round((midnight(to) - midnight(from)) / 86_400_000)
}

/** Writes days and future starts in the language of the page. */
export function useCalendar() {
  const t = useText()
  const format = useFormat()
  const language = useLanguage()
  const now = useNow()
  const locale = language === 'zh' ? tag(language) : 'en-GB'
  const write = (date: Date, options: Intl.DateTimeFormatOptions) => date.toLocaleDateString(locale, options)
  return {
    /** Monday for 1. */
    weekday: (day: number) => write(new Date(2023, 0, 1 + day), { weekday: 'long' }),
    /** 1 Dec for 2026-12-01. */
    date: (iso: string) => write(new Date(`${iso}T12:00`), { day: 'numeric', month: 'short' }),
    /** today at 23:30, Friday 25 Dec at 23:30 */
    start: (ms: number) => {
      const time = format.clock(ms)
      const days = daysBetween(now, ms)
      if (days === 0) return t('todayAt', { time })
      if (days === 1) return t('tomorrowAt', { time })
      const year = days > 300 ? 'numeric' : undefined
      return t('dateAt', { date: write(new Date(ms), { weekday: 'long', day: 'numeric', month: 'short', year }), time })
    },
    /** in 1 d 9 h */
    until: (ms: number) => t('inTime', { time: format.duration(Math.max(1000, ms - now)) }),
  }
}
