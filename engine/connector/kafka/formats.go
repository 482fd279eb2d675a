package kafka

import (
	"seikan/engine/format/messages"
	"seikan/engine/plugin"
)

// formats are the supported values of format.
var formats = append(messages.All(), native{})

func findFormat(name string) plugin.MessageFormat { return messages.Find(formats, name) }
