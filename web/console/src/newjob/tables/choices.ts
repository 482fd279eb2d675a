import type { CatalogTable, Guided } from '../../api/client'

/** How one table is copied. */
export type TableChoice = NonNullable<Guided['columns']>[string]

/** A table of the source, under the name that the job has for it. */
export interface ListedTable extends CatalogTable {
  /** Its name with the schema. */
  label: string
  /** The job names it, but the catalog does not. */
  unlisted?: boolean
}

/** The pattern of target names that keeps the source's names. */
export const sameNames = '${table_name}'

/** Matches the usual names of a column with the time of a row's last update. */
export const updateTime = /updat|modif|chang/i

const noChoice: TableChoice = {}

/** The choice for a table, which is empty if it is copied as it is. */
export function choiceOf(job: Guided | undefined, table: string): TableChoice {
  return job?.columns && Object.hasOwn(job.columns, table) ? job.columns[table]! : noChoice
}

/** The value for a column in rename, types or masks. */
export function entryOf(entries: Readonly<Record<string, string>> | undefined, column: string): string | undefined {
  return entries && Object.hasOwn(entries, column) ? entries[column] : undefined
}

/** Sets the value for a column in rename, types or masks, or removes it. */
export function withEntry(entries: Readonly<Record<string, string>> | undefined, column: string, value: string | undefined) {
  const others = Object.entries(entries ?? {}).filter(([name]) => name !== column)
  return Object.fromEntries(value === undefined ? others : [...others, [column, value]])
}

/** A choice without its empty fields. */
export function tidy(choice: TableChoice): TableChoice {
  const hasValue = (value: unknown) => (typeof value === 'object' && value ? Object.keys(value).length > 0 : !!value)
  return Object.fromEntries(Object.entries(choice).filter(([, value]) => hasValue(value)))
}

/** Whether two choices mean the same. Only the order of a key's columns matters. */
export function isSameChoice(a: TableChoice, b: TableChoice): boolean {
  const sorted = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(String).sort()
    return typeof value === 'object' && value ? Object.entries(value).sort() : value
  }
  const text = (choice: TableChoice) => {
    const fields = Object.entries(tidy(choice)).map(([field, value]) => JSON.stringify([field, field === 'key' ? value : sorted(value)]))
    return fields.sort().join()
  }
  return a === b || text(a) === text(b)
}

/** Whether a column is copied. */
export function isIncluded({ include, exclude }: TableChoice, column: string): boolean {
  return include?.length ? include.includes(column) : !exclude?.includes(column)
}

/** Includes a column or leaves it out, in the list that the choice already uses. */
export function withColumn(choice: TableChoice, column: string, included: boolean): TableChoice {
  const listed = (names: readonly string[] = [], on: boolean) => [...names.filter(name => name !== column), ...(on ? [column] : [])]
  if (choice.include?.length) return { ...choice, include: listed(choice.include, included) }
  return { ...choice, exclude: listed(choice.exclude, !included) }
}

/** The part of a job that reads these tables. choiceFor returns the choice of each. */
export function withTables(tables: string[], choiceFor: (table: string) => TableChoice): Pick<Guided, 'tables' | 'columns'> {
  const choices = tables.map(table => [table, tidy(choiceFor(table))] as const)
  return { tables, columns: Object.fromEntries(choices.filter(([, choice]) => Object.keys(choice).length > 0)) }
}

/** A job that reads a table with this choice. */
export function withChoice(job: Guided, table: string, choice: TableChoice): Guided {
  const tables = job.tables.includes(table) ? job.tables : [...job.tables, table]
  return { ...job, ...withTables(tables, name => (name === table ? choice : choiceOf(job, name))) }
}

/** The tables that differ from the saved version. */
export function changedTables(job: Guided, original: Guided): Map<string, 'added' | 'edited' | 'removed'> {
  const changes = new Map<string, 'added' | 'edited' | 'removed'>()
  const before = new Set(original.tables)
  for (const table of job.tables) {
    if (!before.delete(table)) changes.set(table, 'added')
    else if (!isSameChoice(choiceOf(job, table), choiceOf(original, table))) changes.set(table, 'edited')
  }
  for (const table of before) changes.set(table, 'removed')
  return changes
}

/** The tables of a catalog. A job may name one with its schema, or read one that is not listed, such as a view. */
export function listTables(catalog: readonly CatalogTable[], named: readonly string[] = []): ListedTable[] {
  const unlisted = new Set(named)
  const listed = catalog.map(table => {
    const isQualified = !table.schema || table.name.startsWith(`${table.schema}.`) || table.name.startsWith('"' + table.schema + '".')
    const label = isQualified ? table.name : `${table.schema}.${table.name}`
    const name = unlisted.has(label) ? label : table.name
    unlisted.delete(name)
    return { ...table, name, label }
  })
  return [...listed, ...[...unlisted].map(name => ({ name, label: name, unlisted: true }))]
}

/** The tables whose name contains a text, ignoring case. */
export function matching(tables: readonly ListedTable[], search: string): readonly ListedTable[] {
  const text = search.trim().toLowerCase()
  return tables.filter(table => table.label.toLowerCase().includes(text))
}

/** The name that the job's pattern gives to a table in the target, without schema or folder. */
export function patternName(job: Guided, { label, schema }: ListedTable): string {
  const bare = schema ? label.slice(schema.length + 1) : label
  return (job.table_names || sameNames).replaceAll(sameNames, () => bare)
}

/** Another chosen table whose target has the name that was given to this one. */
export function sharingTarget(job: Guided, tables: readonly ListedTable[], table: ListedTable): ListedTable | undefined {
  const { target } = choiceOf(job, table.name)
  if (!target) return undefined
  const chosen = new Set(job.tables)
  const isNeighbor = (other: ListedTable) => other !== table && chosen.has(other.name) && other.schema === table.schema
  return tables.find(other => isNeighbor(other) && (choiceOf(job, other.name).target || patternName(job, other)) === target)
}

/** Whether the pattern of names would give several tables one target. */
export function mergesTables(job: Guided): boolean {
  const following = job.tables.filter(table => !choiceOf(job, table).target)
  return following.length > 1 && !!job.table_names && !job.table_names.includes('${')
}
