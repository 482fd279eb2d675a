import type { Chinese } from '../i18n/texts'
import type en from './en'

export default {
  extremes: '{{name}}：当前 {{last}}，最低 {{low}}（{{lowTime}}），最高 {{high}}（{{highTime}}）',
  none: '暂无数据',
  unloaded: '无法加载图表，请重新加载页面。',
} satisfies Chinese<typeof en>
