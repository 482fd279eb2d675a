import type { Chinese } from '../i18n/texts'
import type en from './en'

export default {
  title: '表',
  hint: '作业读取或写入的所有表、Topic 和目录。不包含其他程序的写入。',
  search: '搜索表、Topic 和路径',
  loadFailed: '无法加载表',
  none: '未找到表',
  table: '表',
  system: '连接',
  writers: '写入作业',
  readers: '读取作业',
  from: '来自 {{table}}',
  to: '写入 {{table}}',
  failed: '失败',
  others: '另有 {{count}} 个',
  lastWrite: '最近写入',
  firstPage: '第一页',
  nextPage: '下一页',
} satisfies Chinese<typeof en>
