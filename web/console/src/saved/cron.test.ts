import { expect, test } from 'vitest'

import { cronOf, repetitionOf } from './cron'

test.each(['5 * * * *', '0 0 * * *', '30 23 * * 1-5', '*/15 * * * *', '0 6 * * 0'])('the form keeps %s', cron => {
  expect(cronOf(repetitionOf(cron))).toBe(cron)
})

test.each(['5 * * * 1-5', '*/5 * * * *', '0 2 1 * *', '0 24 * * *', '@daily'])('%s is not taken for a simpler schedule', cron => {
  expect(repetitionOf(cron).repeat).toBe('custom')
})
