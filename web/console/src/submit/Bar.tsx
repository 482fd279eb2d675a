import { EyeIcon, PlayIcon, SaveIcon } from 'lucide-react'

import { Choice } from '../components/Choice'
import type { Format } from './draft'
import { OpenFile } from './OpenFile'
import { Templates } from './Templates'
import { useText } from './text'

interface Action {
  run: () => void
  running: boolean
}

interface Props {
  name: string
  format: Format
  choose: (format: Format) => void
  open: (text: string, name: string) => void
  /** The first line with an error. */
  wrongLine?: number
  preview: Action
  save: () => void
  /** Undefined for a saved job, whose changes must reach its trigger. */
  submit?: Action
}

/** The job's name and what can be done with its file. */
export function Bar({ name, format, choose, open, wrongLine, preview, save, submit }: Props) {
  const t = useText()
  const wrong = wrongLine !== undefined
  return (
    <div className="submit-bar">
      <h1 translate="no">{name}</h1>
      <Choice
        label={t('format')}
        value={format}
        choose={choose}
        options={[
          ['hocon', 'HOCON'],
          ['json', 'JSON'],
          ['sql', 'SQL'],
        ]}
      />
      <Templates className="btn quiet" choose={template => open(template.text, `.${template.format}`)} />
      <OpenFile className="btn quiet" open={open} />
      <span className="push" />
      {wrong && <span className="dim why-not">{t('fixLine', { line: wrongLine })}</span>}
      <button className="btn" onClick={wrong || preview.running ? undefined : preview.run} aria-disabled={wrong || preview.running}>
        <EyeIcon className="i" aria-hidden />
        <span>{t('preview')}</span>
      </button>
      <button className={submit ? 'btn' : 'btn primary'} onClick={wrong ? undefined : save} aria-disabled={wrong}>
        <SaveIcon className="i" aria-hidden />
        <span>{t('saveAsk')}</span>
      </button>
      {submit && (
        <button className="btn primary" onClick={wrong || submit.running ? undefined : submit.run} aria-disabled={wrong || submit.running} title="Ctrl Enter">
          <PlayIcon className="i" aria-hidden />
          <span>{t('submit')}</span>
        </button>
      )}
    </div>
  )
}
