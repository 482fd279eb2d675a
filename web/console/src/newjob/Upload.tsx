import { useChange } from '../api/change'
import { api, type Upload } from '../api/client'
import { Field } from '../components/Field'
import { Refusal } from '../components/FormDialog'
import { type Column, Table } from '../components/Table'
import { useText } from './text'

const maxBytes = 64 << 20

/** Uploads a file as the source of a job. */
export function UploadField({ done }: { done: (upload: Upload) => void }) {
  const t = useText()
  const { run, busy, error } = useChange()
  const send = async (file: File) => {
    if (file.size > maxBytes) throw new Error(t('tooLarge'))
    // The schema describes only bodies that are JSON.
    const { data } = await api.POST('/uploads', { params: { query: { name: file.name } }, body: file as never, bodySerializer: () => file, headers: { 'Content-Type': 'application/octet-stream' } })
    done(data!)
  }
  return (
    <>
      <Field label={t(busy ? 'uploading' : 'upload')} type="file" disabled={busy} onChange={({ target: { files } }) => files?.[0] && void run(() => send(files[0]!))} />
      <Refusal error={error} />
    </>
  )
}

/** The columns that were found in an uploaded file. */
export function UploadColumns({ upload }: { upload: Upload }) {
  const t = useText()
  const columns: Column<Upload['columns'][number]>[] = [
    { id: 'name', title: t('column'), cell: column => <span translate="no">{column.name}</span> },
    { id: 'type', title: t('type'), cell: column => <code>{column.type}</code> },
  ]
  return (
    <>
      {upload.notes?.map(note => (
        <p key={note} className="waiting">
          {note}
        </p>
      ))}
      <Table label={t('title_columns')} columns={columns} rows={upload.columns} id={column => column.name} />
    </>
  )
}
