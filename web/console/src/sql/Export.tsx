import { Menu } from '@mantine/core'
import { ChevronDownIcon, DownloadIcon } from 'lucide-react'
import { useState } from 'react'

import { api, Problem } from '../api/client'
import { download } from '../components/download'
import { useText } from './text'
import { titleOf } from './tokens'

// With a byte order mark, Excel reads Chinese in CSV.
const formats = {
  csv: { name: 'CSV', format: 'csv' },
  xlsx: { name: 'Excel', format: 'xlsx' },
  json: { name: 'JSON', format: 'objects' },
  parquet: { name: 'Parquet', format: 'parquet' },
} as const
type Ending = keyof typeof formats

/** Runs a query again and saves its whole result as a file. */
export function Export({ sql, failed }: { sql: string; failed: (problem: Problem) => void }) {
  const t = useText()
  const [busy, setBusy] = useState(false)
  const save = async (ending: Ending) => {
    setBusy(true)
    try {
      const { data } = await api.POST('/sql', { body: { sql, format: formats[ending].format, bom: true }, parseAs: 'blob' })
      download(data as unknown as Blob, `${fileOf(sql)}.${ending}`)
    } catch (error) {
      failed(error as Problem)
    }
    setBusy(false)
  }
  return (
    <Menu position="bottom-end" offset={4} width={160} transitionProps={{ duration: 0 }}>
      <Menu.Target>
        <button className="btn push" aria-busy={busy} disabled={busy}>
          <DownloadIcon className="i" aria-hidden />
          <span>{t('export')}</span>
          <ChevronDownIcon className="i" aria-hidden />
        </button>
      </Menu.Target>
      <Menu.Dropdown translate="no">
        {(Object.keys(formats) as Ending[]).map(ending => (
          <Menu.Item key={ending} onClick={() => void save(ending)}>
            {formats[ending].name}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  )
}

/** A name for the file: the query's title in lower case, with dashes. */
function fileOf(sql: string): string {
  return titleOf(sql).toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '-').replace(/^-|-$/g, '').slice(0, 60) || 'query'
}
