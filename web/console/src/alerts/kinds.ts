import { HashIcon, MailIcon, MessageSquareIcon, WebhookIcon } from 'lucide-react'

/** The kinds of channels, with their text fields and an example of their webhook's URL. */
export const channelKinds = {
  email: { icon: MailIcon, fields: ['server', 'from', 'to', 'user', 'password'], example: '' },
  slack: { icon: HashIcon, fields: ['url'], example: 'https://hooks.slack.com/services/…' },
  dingtalk: { icon: MessageSquareIcon, fields: ['url', 'secret'], example: 'https://oapi.dingtalk.com/robot/send?access_token=…' },
  feishu: { icon: MessageSquareIcon, fields: ['url', 'secret'], example: 'https://open.feishu.cn/open-apis/bot/v2/hook/…' },
  wecom: { icon: MessageSquareIcon, fields: ['url'], example: 'https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=…' },
  webhook: { icon: WebhookIcon, fields: ['url', 'secret'], example: 'https://example.com/alerts' },
} as const

export type ChannelKind = keyof typeof channelKinds
