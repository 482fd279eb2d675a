import { afterAll } from 'vitest'

const rows: string[] = []
afterAll(() => console.log(['', '| What | Measured |', '|---|---|', ...rows, ''].join('\n')))

/** Adds a row to the table that is printed after the last measurement. */
export const tell = (what: string, value: string) => rows.push(`| ${what} | ${value} |`)

/** The middle value, or the higher of two. */
export const median = (values: number[]) => [...values].sort((a, b) => a - b)[values.length >> 1] ?? NaN

/** Formats milliseconds. */
export const ms = (value: number) => `${Math.round(value)} ms`
