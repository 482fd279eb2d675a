import type { Guided } from '../../api/client'
import { TablePicker } from '../TablePicker'
import { useCatalog } from './catalog'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** In Edit job, the choices of the saved version. */
  original?: Guided
  /** In Edit job, the text of the saved version. */
  base?: string
}

/** The Tables step for a connection, with its heading. It is a child of `.flow`, between the stepper and the footer. */
export function TablesStep({ job, change }: Props) {
  const { data } = useCatalog(job.source)
  return <TablePicker tables={data?.tables} more={data?.more} chosen={job.tables} choose={tables => change({ tables })} />
}
