export default {
  extremes: '{{name}}: now {{last}}, lowest {{low}} at {{lowTime}}, highest {{high}} at {{highTime}}',
  none: 'No values yet',
  unloaded: "Couldn't load the chart. Reload the page.",
} as const
