import type { Chinese } from '../i18n/texts'
import type en from './en'

export default {
  cannotSignIn_other: '{{count}} 个作业自 {{time}} 起无法登录 {{connection}}',
  cannotReach_other: '{{count}} 个作业自 {{time}} 起无法访问 {{connection}}',
  cannotConnect_other: '{{count}} 个作业自 {{time}} 起无法连接 {{connection}}',
  cannotRead: '{{count}} 个作业自 {{time}} 起无法读取 {{connection}}',
  cannotReadSource: '{{count}} 个作业自 {{time}} 起无法读取数据源',
  cannotWrite: '{{count}} 个作业自 {{time}} 起无法写入 {{connection}}',
  cannotWriteTarget: '{{count}} 个作业自 {{time}} 起无法写入目标端',
  failSince: '{{count}} 个作业自 {{time}} 起运行失败',
  worksAgain_other: '{{connection}} 已于 {{time}} 通过测试，{{count}} 个作业尚未恢复',
  recovering: '待恢复',
  reasonOfTable: '{{reason}}：{{table}}',
  fewerJobs: '收起',
  moreJobs: '及另外 {{count}} 个',
  editConnection: '编辑连接',
  continueJobs_other: '运行 {{count}} 个作业…',
} satisfies Chinese<typeof en>
