import type { SavedRequest } from '../api/client'
import type { Proposal } from './paths'

interface Props extends Proposal {
  /** The trigger and labels, if they are saved with the file. */
  settings?: Partial<SavedRequest>
  back: () => void
}

/** The body and the footer of a `.flow.planning` page that plans a new version and saves it. Afterward, it opens the job. */
export function ReviewChanges({ name }: Props) {
  return <div className="flow-body">{name}</div>
}
