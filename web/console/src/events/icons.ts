import {
  BookmarkIcon,
  CircleCheckIcon,
  CircleSlashIcon,
  DatabaseIcon,
  EyeIcon,
  HistoryIcon,
  KeyRoundIcon,
  LockIcon,
  type LucideIcon,
  OctagonXIcon,
  PlayIcon,
  ScaleIcon,
  ServerIcon,
  TagIcon,
  TriangleAlertIcon,
  UnplugIcon,
  UserIcon,
  WorkflowIcon,
  WrenchIcon,
} from 'lucide-react'

// By the beginning of an event's type; the first match counts.
const icons: [string, LucideIcon][] = [
  ['job_failed', OctagonXIcon],
  ['job_canceled', CircleSlashIcon],
  ['job_compared', ScaleIcon],
  ['job_repaired', WrenchIcon],
  ['compared', ScaleIcon],
  ['job_savepoint', BookmarkIcon],
  ['job_finished', CircleCheckIcon],
  ['job_previewed', EyeIcon],
  ['job_warning', TriangleAlertIcon],
  ['start_skipped', TriangleAlertIcon],
  ['job_', PlayIcon],
  ['node_offline', UnplugIcon],
  ['node_', ServerIcon],
  ['master_', ServerIcon],
  ['task_failed', OctagonXIcon],
  ['task_', WorkflowIcon],
  ['tags_', TagIcon],
  ['token_', KeyRoundIcon],
  ['sign_in_', LockIcon],
  ['password_', LockIcon],
  ['signed_in', UserIcon],
  ['user_', UserIcon],
  ['role_', UserIcon],
  ['history_queried', DatabaseIcon],
]

/** The icon for events of a type. */
export function iconOf(type: string): LucideIcon {
  return icons.find(([begin]) => type.startsWith(begin))?.[1] ?? HistoryIcon
}
