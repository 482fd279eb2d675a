import { UploadIcon } from 'lucide-react'
import { useEffect, useRef } from 'react'

import { useChange } from '../api/change'
import { api } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { useText } from './text'

/** An uploaded file. */
export interface Uploaded {
  path: string
  name: string
  bytes: number
}

const maxBytes = 64 << 20

/** Uploads a file that is chosen or dropped, as the source of a job. */
export function UploadField({ done, focused }: { done: (file: Uploaded) => void; focused: boolean }) {
  const t = useText()
  const { run, busy, error } = useChange()
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (focused) input.current?.focus()
  }, [focused])
  const send = async (file: File) => {
    if (file.size > maxBytes) throw new Error(t('tooLarge'))
    const { data } = await api.POST('/uploads', {
      params: { query: { name: file.name } },
      body: file as never, // the schema describes only bodies that are JSON
      bodySerializer: () => file,
      headers: { 'Content-Type': 'application/octet-stream' },
    })
    done({ path: data!.path, name: file.name, bytes: file.size })
  }
  const choose = (file?: File) => file && void run(() => send(file))
  return (
    <>
      <label className="upload-drop">
        <input ref={input} type="file" disabled={busy} onChange={e => choose(e.target.files?.[0])} />
        <UploadIcon className="i" aria-hidden />
        <span>
          <b>{t(busy ? 'uploading' : 'drop')}</b> <span className="subline dim">{t('dropHint')}</span>
        </span>
      </label>
      <Refusal error={error} />
    </>
  )
}
