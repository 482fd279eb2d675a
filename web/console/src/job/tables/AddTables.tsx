import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'

import { api } from '../../api/client'
import { alwaysNew, get } from '../../api/queries'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { check, isReady, routesOf } from '../../newjob/check'
import { Mapping } from '../../newjob/Mapping'
import { TablePicker } from '../../newjob/TablePicker'
import { withTables } from './names'
import { useText } from './text'

/** Returns the file of a saved job, the tables that it reads, and the others of its source. */
async function survey(name: string) {
  const { text, format, version } = await get('/saved-jobs/{name}', { params: { path: { name } } })
  const file = { text, format, saved: name }
  const [{ data: found }, now] = await Promise.all([api.POST('/editor/connection', { body: { ...file, kind: 'source', block: 0 } }), check(file)])
  const read = new Set(routesOf(now).map(route => route.read))
  const isRead = (table: string) => [...read].some(path => `.${path}`.endsWith(`.${table}`))
  return { file, version, read, more: !!found?.more, tables: found?.tables.filter(table => !isRead(table)).map(table => ({ name: table })) }
}

/** Adds tables to a saved change data capture job, after showing where each one goes. */
export function AddTables({ name, close }: { name: string; close: () => void }) {
  const t = useText()
  const [chosen, choose] = useState<string[]>([])
  const { data: job, error } = useQuery({ queryKey: ['add tables', name], queryFn: () => survey(name), ...alwaysNew })
  const text = job && withTables(job.file.text, chosen)
  const checked = useQuery({ queryKey: ['added tables', name, text], queryFn: () => check({ ...job!.file, text: text! }), enabled: !!text && chosen.length > 0, ...alwaysNew })
  const send = async () => isReady(checked.data, job?.read) && (await api.POST('/saved-jobs', { body: { name, text, format: job?.file.format, if_version: job?.version } }))
  return (
    <FormDialog drawer title={t('add')} close={close} send={send} action={t('add')}>
      <p>{t('addEffect')}</p>
      <Refusal error={job && !text ? t('noList') : (error ?? checked.error)?.message} />
      {!error && (!job || text) && <TablePicker tables={job?.tables} more={job?.more} chosen={chosen} choose={choose} />}
      {chosen.length > 0 && !checked.error && <Mapping checked={checked.data} except={job?.read} />}
      {checked.data?.plan?.mirror && <p className="waiting">{t('mirrors')}</p>}
    </FormDialog>
  )
}
