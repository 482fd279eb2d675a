import type { Chinese } from '../../i18n/texts'
import type en from './en'

export default {
  rows: '被拒绝的行',
  search: '搜索表或原因',
  needsRole: '查看行数据需要操作员角色',
  loadFailed: '无法加载被拒绝的行',
  none: '没有保留的被拒绝行',
  limits: '每个作业最多保留 10,000 行或 64 MiB，保留 30 天。查看操作会被审计。',
  notKept: '未能保留的被拒绝行：{{rows}}',
  shown: '显示 {{shown}} 行，共 {{all}} 行',
  time: '时间',
  table: '表',
  column: '列',
  reason: '原因和行',
  actions: '操作',
  refresh: '刷新',
  download: '下载 CSV',
  retry: '重试',
  retryAll: '全部重试',
  discardAsk: '丢弃…',
  discardAll: '全部丢弃…',
  discardTitle: '丢弃被拒绝的行？',
  discardEffect: '将丢弃 {{rows}} 行。这些行不会写入目标，且无法恢复。',
  discard: '丢弃',
  keep: '保留',
  retried: '已重试 {{done}} 行，仍被拒绝 {{left}} 行。',
} satisfies Chinese<typeof en>
