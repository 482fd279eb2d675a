import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test, vi } from 'vitest'

import { TriggerWords } from './TriggerWords'

const page = vi.hoisted(() => ({ language: 'en' }))
vi.mock('../i18n/language', async () => {
  await (await import('i18next')).default.init({})
  return { useLanguage: () => page.language, tag: (language: string) => (language === 'zh' ? 'zh-CN' : 'en-US') }
})
vi.mock('../i18n/now', () => ({ useNow: () => 0 }))

function words(schedule: string, language = 'en') {
  page.language = language
  return renderToStaticMarkup(<TriggerWords trigger={{ schedule }} />)
}

test.each([
  ['* * * * *', 'Every minute', '每分钟'],
  ['*/5 * * * *', 'Every 5 minutes', '每 5 分钟'],
  ['0,30 * ? * *', 'Every 30 minutes', '每 30 分钟'],
  ['3/10 * * * *', 'Every 10 minutes from 00:03', '00:03 起每 10 分钟'],
  ['*/45 * * * *', 'Hourly at :00 and :45', '每小时第 00、45 分'],
  ['@hourly', 'Hourly at :00', '每小时第 00 分'],
  ['0 */6 * * *', 'Every 6 hours', '每 6 小时'],
  ['0 */5 * * *', 'Every 5 hours from 00:00 to 20:00', '00:00 至 20:00 每 5 小时'],
  ['*/15 9-17 * * MON-FRI', 'Every 15 minutes from 09:00 to 17:45 on weekdays', '工作日，09:00 至 17:45 每 15 分钟'],
  ['0 8-18 * * *', 'Hourly from 08:00 to 18:00', '08:00 至 18:00 每小时'],
  ['30 2,14 * * *', 'Daily at 02:30 and 14:30', '每天 02:30、14:30'],
  ['0 2 * * 0-7', 'Daily at 02:00', '每天 02:00'],
  ['30 23 * * 1-5', 'Weekdays at 23:30', '工作日 23:30'],
  ['0 6 * * 6,7', 'Every Saturday and Sunday at 06:00', '每星期六、星期日 06:00'],
  ['@weekly', 'Every Sunday at 00:00', '每星期日 00:00'],
  ['0 2 1,15 * *', 'Monthly on day 1 and 15 at 02:00', '每月 1、15 日 02:00'],
  ['0 0 31 dec *', 'Yearly on 31 Dec at 00:00', '每年 12月31日 00:00'],
])('%s reads as words', (schedule, english, chinese) => {
  expect([words(schedule), words(schedule, 'zh')]).toEqual([english, chinese])
})

test.each([
  ['*/7 * * * *', 'its pace breaks at the full hour'],
  ['0 2 1 * 1', 'either day suffices'],
  ['0 2 1-31 * 1', 'either day suffices'],
  ['0 2 31 * *', 'some months lack the day'],
  ['0 0 29 2 *', 'most years lack the day'],
  ['0 2 * 6 *', 'it leaves out months'],
  ['0 22-2 * * *', 'its range wraps around'],
  ['0 2 * * 1/2', 'its step may reach Sunday'],
  ['@every 5m', 'it is unknown'],
])('%s stays an expression, because %s', schedule => {
  expect(words(schedule)).toBe(`<code>${schedule}</code>`)
})
