import type { components } from '../api/schema'

/** How a source table differs from the columns that its targets have. */
export type SchemaChange = components['schemas']['TableSchemaChange']

/** Whether a change is approved, and only waits to be applied. */
export const isApproved = (change: SchemaChange) => change.decision === 'approve' || change.decision === 'approve_drop'

/** The columns that the source has dropped. */
export const droppedBy = (change: SchemaChange) => change.steps.filter(step => step.kind === 'dropped').map(step => step.column)

/** The changes that the user is about to apply: those that wait, and the ignored ones with these IDs. */
export function inScope(changes: readonly SchemaChange[], revived: readonly string[]): SchemaChange[] {
  return changes.filter(change => !change.decision || (change.decision === 'ignore' && revived.includes(change.id)))
}

/** Divides changes by their approval. One that needs its columns dropped gets none unless drops has its ID. */
export function approvalsOf(changes: readonly SchemaChange[], drops: readonly string[]) {
  return {
    approve: changes.filter(change => !drops.includes(change.id) && !change.needs_drop),
    approve_drop: changes.filter(change => drops.includes(change.id)),
  }
}
