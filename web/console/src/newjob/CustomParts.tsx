import { FileCodeIcon } from 'lucide-react'
import { useState } from 'react'

import type { CustomPart, JobFile } from '../api/client'
import { Dialog } from '../components/Dialog'
import { useFormat } from '../i18n/format'
import { Code } from '../job/code/Code'
import { useText } from './text'

interface Props {
  parts: readonly CustomPart[]
  file: JobFile
  openEditor: () => void
}

const optionTexts: Partial<Record<string, 'jobOptions' | 'sourceOptions' | 'targetOptions'>> = {
  env: 'jobOptions',
  source: 'sourceOptions',
  sink: 'targetOptions',
}

/** Says which parts of a job only the editor can change, and shows their lines on request. */
export function CustomParts({ parts, file, openEditor }: Props) {
  const t = useText()
  const format = useFormat()
  const [open, setOpen] = useState(false)
  if (parts.length === 0) return null
  const nameOf = ({ section, plugin = '', connection, options }: CustomPart) => {
    if (options?.length) return t(optionTexts[section] ?? 'pluginOptions', { count: options.length, plugin })
    if (section === 'transform') return t('customTransform', { plugin })
    return t(section === 'sink' ? 'secondTarget' : 'secondSource', { name: connection ?? plugin })
  }
  const lines = file.text.split('\n')
  const actions = (
    <>
      <button className="btn" onClick={() => setOpen(false)}>
        {t('close')}
      </button>
      <button className="btn" onClick={openEditor}>
        <FileCodeIcon className="i" aria-hidden />
        <span>{t('editFile')}</span>
      </button>
    </>
  )
  return (
    <div className="note custom-note">
      <FileCodeIcon className="i" aria-hidden />
      <div>
        <b className="strong">{t('customParts', { count: parts.length })}</b>
        <p>{t('customKept', { parts: format.list([...new Set(parts.map(nameOf))]) })}</p>
      </div>
      <button className="btn" onClick={() => setOpen(true)}>
        {t('viewParts')}
      </button>
      <Dialog title={t('keptTitle')} opened={open} close={() => setOpen(false)} actions={actions} drawer>
        <div className="custom-parts">
          <p className="dim">{t('keptHint')}</p>
          {parts.map((part, i) => (
            <div key={i} className="custom-part">
              <p>{nameOf(part)}</p>
              {part.lines.map(({ first, last }) => (
                <Code
                  key={first}
                  text={lines.slice(first - 1, last).join('\n')}
                  format={file.format}
                  from={first}
                  label={t('fileLines', { first, last })}
                />
              ))}
            </div>
          ))}
        </div>
      </Dialog>
    </div>
  )
}
