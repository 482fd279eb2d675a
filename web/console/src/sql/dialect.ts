import { SQLDialect } from '@codemirror/lang-sql'

import type { Dialect } from './prefix'

/** Keywords of both dialects. Names of columns, such as rows, are left out. */
const commonKeywords = (
  'select distinct all from where group by having order asc desc limit offset nulls first last with recursive as materialized not union intersect except values ' +
  'join left right full inner outer cross natural on using and or in is null like between exists escape collate ' +
  'case when then else end cast over partition range unbounded preceding following current row filter window explain query plan isnull notnull'
).split(' ')

/** The keywords of each dialect. */
export const keywordsOf: Record<Dialect, string[]> = {
  postgres: [...commonKeywords, 'ilike', 'interval', 'within', 'current_date'],
  sqlite: [...commonKeywords, 'glob', 'regexp', 'match', 'nocase'],
}

/** The keywords of either dialect. */
export const keywords = [...new Set(Object.values(keywordsOf).flat())]

const commonFunctions = {
  avg: '(x)',
  count: '(*)',
  max: '(x)',
  min: '(x)',
  sum: '(x)',
  abs: '(x)',
  ceil: '(x)',
  floor: '(x)',
  round: '(x, digits)',
  coalesce: '(x, y, …)',
  nullif: '(x, y)',
  length: '(text)',
  lower: '(text)',
  upper: '(text)',
  replace: '(text, old, new)',
  substr: '(text, start, length)',
  trim: '(text)',
  dense_rank: '() OVER (…)',
  first_value: '(x) OVER (…)',
  lag: '(x) OVER (…)',
  last_value: '(x) OVER (…)',
  lead: '(x) OVER (…)',
  ntile: '(n) OVER (…)',
  percent_rank: '() OVER (…)',
  rank: '() OVER (…)',
  row_number: '() OVER (…)',
}

/** Functions that help with the history, with their arguments. */
export const functions: Record<Dialect, Readonly<Record<string, string>>> = {
  postgres: {
    ...commonFunctions,
    date_trunc: "('day', time)",
    extract: '(epoch FROM x)',
    generate_series: '(first, last, step)',
    greatest: '(x, y, …)',
    least: '(x, y, …)',
    now: '()',
    percentile_cont: '(0.95) WITHIN GROUP (ORDER BY x)',
    string_agg: '(x, separator)',
    strpos: '(text, part)',
    to_char: "(time, 'YYYY-MM')",
  },
  sqlite: {
    ...commonFunctions,
    group_concat: '(x, separator)',
    total: '(x)',
    ifnull: '(x, y)',
    iif: '(condition, x, y)',
    instr: '(text, part)',
    printf: '(format, …)',
    date: "('now', '-7 days')",
    datetime: "('now', '-12 hours')",
    julianday: '(time)',
    strftime: "('%H:00', time)",
    time: '(time)',
    unixepoch: "('now')",
    json_extract: '(json, path)',
    json_each: '(json)',
  },
}

/** The words of both dialects, for the editor's colors. */
export const dialect = SQLDialect.define({
  keywords: keywords.join(' '),
  builtin: Object.keys({ ...functions.postgres, ...functions.sqlite }).join(' '),
  types: 'integer real text blob',
  operatorChars: '*+-%<>!=&|/~',
  identifierQuotes: '`"',
  specialVar: '@:?$',
})
