import type { JobFile } from '../api/client'

export const formats = ['hocon', 'json', 'sql'] as const
export type Format = (typeof formats)[number]

/** What is being written. */
export interface Draft {
  /** Of the draft in this tab. Another file gets another one. */
  id?: string
  text: string
  format: Format
  /** Values that were entered, also of variables that the file no longer has. */
  variables: Readonly<Record<string, string>>
  /** The job whose file was edited. Its secrets are masked in the text. */
  basedOn?: string
  /** The newest run of that job when its file was opened. */
  latestRun?: number
  /** The saved job whose file was edited, and its version at that time. */
  saved?: { name: string; version: number }
}

/** Job files to begin with. They generate 1,000 rows, filter them and print them to the job's log. */
export const starters: Record<Format, string> = {
  hocon: `env { job.name = "first-job", job.mode = "BATCH" }
source {
  FakeSource {
    row.num = 1000
    string.template = ["Berlin", "Lima", "Osaka"]
    schema { fields { id = bigint, city = string } }
  }
}
transform {
  Sql { query = "select * from fake where city <> 'Lima'" }
}
sink {
  Console {}
}
`,
  json: `{
  "env": {
    "job.name": "first-job",
    "job.mode": "BATCH"
  },
  "source": [
    {
      "plugin_name": "FakeSource",
      "row.num": 1000,
      "string.template": ["Berlin", "Lima", "Osaka"],
      "schema": { "fields": { "id": "bigint", "city": "string" } }
    }
  ],
  "transform": [{ "plugin_name": "Sql", "query": "select * from fake where city <> 'Lima'" }],
  "sink": [{ "plugin_name": "Console" }]
}
`,
  sql: `/* config
env {
  job.name = "first-job"
  job.mode = "BATCH"
}
*/

CREATE TABLE visits WITH (
  'connector' = 'FakeSource',
  'type' = 'source',
  'row.num' = '1000',
  'string.template' = '["Berlin", "Lima", "Osaka"]',
  'schema' = '{ fields { id = bigint, city = string } }'
);

CREATE TABLE output WITH (
  'connector' = 'Console',
  'type' = 'sink'
);

INSERT INTO output SELECT id, city FROM visits WHERE city <> 'Lima';
`,
}

/** The draft in another format. A file that was not changed yet is replaced. */
export function withFormat(draft: Draft, format: Format): Draft {
  return { ...draft, format, text: draft.text === starters[draft.format] ? starters[format] : draft.text }
}

/** The format of a file by its name. */
export function formatOf(name: string): Format {
  return name.endsWith('.json') ? 'json' : name.endsWith('.sql') ? 'sql' : 'hocon'
}

/** What the API gets: the file with the values of the variables that it has. */
export function fileOf({ text, format, variables, basedOn, saved }: Draft): JobFile {
  const used = Object.entries(variables).filter(([name, value]) => value && new RegExp(`\\$\\{\\??${name.replace(/[^\w]/g, '\\$&')}[:}]`).test(text))
  return { text, format, variables: Object.fromEntries(used), ...(basedOn && { based_on: basedOn }), ...(saved && { saved: saved.name }) }
}

/** What a fix writes in place of text: quotes stay. */
export function fixed(before: string, fix: string): string {
  const [quote = ''] = /^["'`]/.exec(before) ?? []
  return quote && !fix.startsWith(quote) ? quote + fix + quote : fix
}

/** What the editor opens: what was written when the user left the page, or a file that another page sets. */
export const left: {
  draft?: Draft
  /** Who wrote it. */
  user?: string
  /** When it was written, if the browser had kept it. */
  restored?: number
} = {}

/** Makes the editor open a file. */
export function edit(draft: Draft, restored?: number) {
  Object.assign(left, { draft, restored, user: undefined })
}
