import type { SourceColumn } from './editing'

/** A limit of the period, such as 2026-03-10 02:00:00+01:00, as a value of a type. */
function limitOf(parameter: string, type: string, inUtc: boolean): string {
  const text = `'\${${parameter}}'`
  if (type === 'date') return `CAST(LEFT(${text}, 10) AS DATE)`
  const local = `CAST(LEFT(${text}, 19) AS TIMESTAMP)`
  const instant = `${local} AT TIME ZONE RIGHT(${text}, 6)`
  if (!isLocalTime(type)) return instant
  return inUtc ? `(${instant}) AT TIME ZONE 'UTC'` : local
}

/** Whether a type has times without a zone. */
export const isLocalTime = (type: string) => type.startsWith('timestamp') && !type.startsWith('timestamp_tz')

/**
 * The condition for the rows of a run's period. A date belongs to the period in which its day ends. Local times are those of the
 * schedule's zone, unless they are inUtc.
 */
export function periodFilter({ name, type }: SourceColumn, inUtc: boolean): string {
  const column = `"${name.replaceAll('"', '""')}"`
  return `${column} >= ${limitOf('run_period_start', type, inUtc)} AND ${column} < ${limitOf('run_period_end', type, inUtc)}`
}
