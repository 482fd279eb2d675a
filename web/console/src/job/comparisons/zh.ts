import type { Chinese } from '../../i18n/texts'
import type en from './en'

export default {
  compare: '核对数据',
  comparingFor: '已核对 {{time}}',
  comparedAt: '核对于 {{time}}',
  loadFailed: '无法加载核对结果',
  rowsDiffer_other: '{{count}} 条数据不一致',
  equal: '数据源与目标端一致',
  equalPart: '本次运行的数据一致',
  outside_other: '目标端有 {{count}} 条数据不在本次运行的参数范围内。它们不参与核对，修复时也会保留。',
  incomplete: '部分数据未能核对',
  afterRepair: '修复后：{{found}}',
  earlier: '以前的核对',

  target: '目标端',
  targets: '不一致的目标端',
  source_rows: '数据源条数',
  target_rows: '目标端条数',
  missing: '缺少',
  changed: '内容不同',
  extra: '仅目标端有',
  changing: '一直在变化',

  askRepair: '修复…',
  repair: '修复',
  repairTitle: '要让目标端与数据源一致吗？',
  repairNot: '不做更改',
  repairs: '{{target}}：插入 {{inserts}} 条，更新 {{updates}} 条，删除 {{deletes}} 条',
  repairDeletes: '仅目标端有的数据会被删除，即使它们由其他运行或应用写入。',
  repairHow: '写入之前会再次核对每条数据。作业可以继续运行。',
  unrepairable: '无法修复目标端：{{reason}}',
} satisfies Chinese<typeof en>
