package hosted

import (
	_ "embed"

	"seikan/engine/plugin"
)

//go:embed zh.txt
var chineseTexts string

func init() { plugin.RegisterChinese(chineseTexts) }
