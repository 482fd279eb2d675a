import { Link } from 'react-router'

import type { JobFile } from '../../api/client'
import { Code } from '../../job/code/Code'
import { editorPath } from '../../saved/saved'
import type { CustomPart } from './saved'
import { useText } from './text'

interface Props {
  part: CustomPart
  /** The saved job file. */
  file: JobFile
  /** The panel cannot change the table's columns because of the transform. */
  setsColumns: boolean
}

/** A transform of the job file that applies to a table, and that only the editor can change. */
export function CustomTransform({ part: { plugin = '', lines }, file, setsColumns }: Props) {
  const t = useText()
  const fileLines = file.text.split('\n')
  const place = (first: number, last: number) =>
    first === last ? t('fileLine', { line: String(first) }) : t('fileLines', { first: String(first), last: String(last) })
  return (
    <>
      <div>
        <h3>{t(setsColumns ? 'customTitle' : 'customAlso', { plugin })}</h3>
        <p className="dim">{t('customHint')}</p>
      </div>
      {lines.map(({ first, last }) => (
        <div key={first} className="file-part">
          <div>
            <span>{place(first, last)}</span>
            <Link to={editorPath({ saved_as: file.saved })}>{t('editFile')}</Link>
          </div>
          <Code
            text={fileLines.slice(first - 1, last).join('\n')}
            format="hocon"
            from={first}
            label={place(first, last)}
          />
        </div>
      ))}
    </>
  )
}
