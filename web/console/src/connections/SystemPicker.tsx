import { DatabaseIcon, FolderIcon, GlobeIcon, PackageIcon, RadioTowerIcon } from 'lucide-react'

import type { Plugin } from '../api/client'
import { Tiles } from '../components/Tiles'
import { databases, productOf } from './systems'
import { useText } from './text'

const common = Object.entries({
  PostgreSQL: DatabaseIcon,
  MySQL: DatabaseIcon,
  SQLite: DatabaseIcon,
  Kafka: RadioTowerIcon,
  S3File: PackageIcon,
  FtpFile: FolderIcon,
  Http: GlobeIcon,
}).map(([value, icon]) => ({ value, icon, text: productOf(value) }))

interface Props {
  types: readonly Plugin[]
  system: string
  choose: (system: string) => void
}

/** The common systems as tiles, and the others in a list. */
export function SystemPicker({ types, system, choose }: Props) {
  const t = useText()
  const others = [...databases, ...types.map(type => type.name)]
    .filter(name => !common.some(tile => tile.value === name))
    .sort((a, b) => productOf(a).localeCompare(productOf(b)))
  return (
    <div className="field">
      <span className="label">{t('system')}</span>
      <Tiles label={t('system')} options={common} value={system} choose={choose}>
        <select
          className="input"
          aria-label={t('otherSystems')}
          value={others.includes(system) ? system : ''}
          onChange={e => choose(e.target.value)}
        >
          <option value="" disabled>
            {t('other')}
          </option>
          {others.map(name => (
            <option key={name} value={name}>
              {name === 'Jdbc' ? t('otherDatabase') : productOf(name)}
            </option>
          ))}
        </select>
      </Tiles>
    </div>
  )
}
