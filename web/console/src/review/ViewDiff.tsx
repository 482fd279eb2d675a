import type { Proposal } from './paths'

/** The button, for the header above ReviewChanges, that shows how a file differs from the saved version. */
export function ViewDiff({ name }: Proposal) {
  return <span hidden>{name}</span>
}
