import type { SavedJob, SavedRequest } from '../api/client'
import type { components } from '../api/schema'
import type { Proposal } from './paths'
import { ofStart } from '../saved/parameters'

type Schemas = components['schemas']

/** What a new version does to the targets of a job. */
export type ChangePlan = Schemas['SavedReview']
/** What a new version does to one table. */
export type TableChange = Schemas['SavedReviewedTable']
/** A deletion that a plan offers. */
export type Offer = Schemas['SavedOffer']
/** How a streaming job gets a new version. */
export type Apply = 'resume' | 'later' | 'start_over'

/** The value of a request's plan if its dry run has had none, and of its deletions if earlier ones are withdrawn. */
export const none = 'none'

/** Whether the last run of a job has not ended. */
export function isRunning(job: Pick<SavedJob, 'last_status'> | undefined): boolean {
  return !['', 'FAILED', 'FINISHED', 'CANCELED', 'SAVEPOINT_DONE'].includes(job?.last_status ?? '')
}

/** The part of a request that names a proposal's file and settings. */
export function requestOf({ name, file, settings, restores }: Proposal): SavedRequest {
  if (restores) return { name, restore_version: restores }
  const variables = Object.fromEntries(Object.entries(file.variables ?? {}).filter(([variable]) => !ofStart.includes(variable)))
  return { ...settings, name, text: file.text, format: file.format, based_on: file.based_on, variables }
}

/** The deletions of a request. If the user has chosen none, those of an earlier save must not remain. */
export function deletionsOf(plan: ChangePlan | undefined, chosen: readonly string[]): string[] | undefined {
  if (chosen.length) return [...chosen]
  return plan?.deletions.some(offer => offer.requested) ? [none] : undefined
}

/** The targets from which a mirror deletes rows without a request. */
export function mirroredTargets(plan: ChangePlan | undefined): string[] {
  return (plan?.tables ?? []).filter(table => table.mirror_deletes).flatMap(table => table.targets)
}

/** The deletions that are left to the user. */
export function offersOf(plan: ChangePlan | undefined): Offer[] {
  const mirrored = new Set(mirroredTargets(plan))
  return (plan?.deletions ?? []).filter(offer => offer.kind !== 'rows' || !mirrored.has(offer.target))
}

/** Whether the change reads a table in full. */
export const isCopied = (table: TableChange) => table.change === 'added' || table.change === 'copied_again'

const order = ['out_of_sync', 'copied_again', 'added', 'removed', 'unchanged']

/** Divides tables into those that the change affects, the worst first, and the others. */
export function divide(tables: readonly TableChange[]) {
  const isSame = (table: TableChange) => table.change === 'unchanged' && table.reason_code !== 'returns'
  const changed = tables.filter(table => !isSame(table))
  changed.sort((a, b) => order.indexOf(a.change) - order.indexOf(b.change))
  return { changed, same: tables.filter(isSame) }
}

/** The sum of the estimated rows to copy, and the number of copied tables without an estimate. */
export function rowsToCopy(tables: readonly TableChange[]) {
  const copied = tables.filter(isCopied)
  return {
    rows: copied.reduce((sum, table) => sum + (table.estimated_rows ?? 0), 0),
    unknown: copied.filter(table => table.estimated_rows === undefined).length,
  }
}

/** Returns a function that leaves the database out of a table's name, if all tables are in schemas of one database. */
export function shortener(names: readonly string[]): (name: string) => string {
  const [prefix] = /^[^.]+\./.exec(names[0] ?? '') ?? []
  if (!prefix || !names.every(name => name.startsWith(prefix) && name.includes('.', prefix.length))) return name => name
  return name => name.slice(prefix.length)
}

/** A selection with an ID added, or removed if it has the ID. */
export function toggled(ids: readonly string[], id: string): string[] {
  return ids.includes(id) ? ids.filter(other => other !== id) : [...ids, id]
}
