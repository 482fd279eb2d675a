import { BracesIcon, SettingsIcon } from 'lucide-react'

import { PluginIcon } from '../components/Plugins'
import type { Block } from './blocks'

/** The icon of a part of a job. */
export function BlockIcon({ kind, name }: Pick<Block, 'kind' | 'name'>) {
  if (kind === 'env') return <SettingsIcon className="i" aria-hidden />
  return kind === 'transform' ? <BracesIcon className="i" aria-hidden /> : <PluginIcon name={name} />
}
