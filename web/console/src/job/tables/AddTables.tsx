import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { useNavigate } from 'react-router'

import type { Problem } from '../../api/client'
import { Failure } from '../../components/Blank'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { TablePicker } from '../../newjob/tables/TablePicker'
import { propose } from '../../review/paths'
import { useText } from '../../review/text'
import { pinned } from '../../review/usePlan'
import { extensionOf, type Extension, sharedRoute } from './extension'

/** Chooses further tables for a saved change data capture job, and hands its new file to Review changes. */
export function AddTables({ name, close }: { name: string; close: () => void }) {
  const t = useText()
  const navigate = useNavigate()
  const [chosen, choose] = useState<string[]>([])
  const { data: job, error, refetch } = useQuery<Extension | null, Problem>({
    queryKey: ['add tables', name],
    queryFn: () => extensionOf(name),
    ...pinned,
  })
  const review = async () => {
    if (!job) return
    const file = await job.fileWith(chosen)
    const shared = await sharedRoute(file, job.read)
    if (shared) throw new Error(t('sharedTarget', { table: shared.source, target: shared.target }))
    await navigate(propose({ name, version: job.version, file }))
  }
  return (
    <FormDialog title={t('addTables')} close={close} send={review} action={t('review')} disabled={!chosen.length} broad>
      {error && <Failure title={t('tablesFailed')} error={error} retry={() => void refetch()} />}
      {job === null && <Refusal error={t('noList')} />}
      {!error && job !== null && <TablePicker tables={job?.tables} more={job?.more} chosen={chosen} choose={choose} />}
    </FormDialog>
  )
}
