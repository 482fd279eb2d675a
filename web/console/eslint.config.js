import i18next from 'eslint-plugin-i18next'
import a11y from 'eslint-plugin-jsx-a11y'
import hooks from 'eslint-plugin-react-hooks'
import ts from 'typescript-eslint'

import { noCycle } from './eslint.cycles.js'

export default ts.config(
  { ignores: ['dist', 'public', 'src/api/schema.d.ts', '*.js'] },
  ts.configs.recommendedTypeChecked,
  { languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } } },
  { plugins: { seikan: { rules: { 'no-cycle': noCycle } } }, rules: { 'seikan/no-cycle': 'error' } },
  {
    files: ['src/**/*.{ts,tsx}'],
    ...a11y.flatConfigs.recommended,
  },
  {
    files: ['src/**/*.{ts,tsx}'],
    plugins: { 'react-hooks': hooks, i18next },
    rules: {
      ...hooks.configs.recommended.rules,
      // It is about React Compiler, which the console doesn't use.
      'react-hooks/incompatible-library': 'off',
      // Lists without bullets lose their role in Safari, so they may name it.
      'jsx-a11y/no-autofocus': ['error', { ignoreNonDOM: true }],
      'jsx-a11y/no-redundant-roles': ['error', { ul: ['list'], ol: ['list'] }],
      'i18next/no-literal-string': ['error', { mode: 'jsx-text-only', words: { exclude: ['[^\\p{L}]*', 'Seikan', 'EN', '中文', 'English'] } }],
      '@typescript-eslint/no-misused-promises': ['error', { checksVoidReturn: { attributes: false } }],
    },
  },
)
