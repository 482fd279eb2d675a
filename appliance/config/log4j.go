package config

import (
	"errors"
	"io/fs"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

const log4jFile = "log4j2.properties"

// log4jLevels maps log4j's levels to the closest ones here.
var log4jLevels = map[string]string{"all": "debug", "trace": "debug", "debug": "debug", "info": "info", "warn": "warn", "error": "error", "fatal": "error", "off": "error"}

// log4j uses two settings of a log4j2.properties in the directory of seatunnel.yaml, unless seatunnel.yaml
// sets them: the root logger's level, and routingAppender, which writes a log for each job.
func (l *loader) log4j(v *option.Values, lg *Logs) {
	path := l.beside(log4jFile)
	text, err := l.o.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || l.cfg.Role == Client {
		return
	}
	if err != nil {
		l.warn(conf.Pos{}, codeFile, "ignored", "%v", err)
		return
	}
	const reason = "only the root logger's level and routingAppender are used; seatunnel.seikan.logs configures logging."
	l.set(Setting{Key: "file " + log4jFile, Value: path, From: "directory of seatunnel.yaml", Note: reason})
	l.cfg.Ignored = append(l.cfg.Ignored, Ignored{Key: log4jFile, From: path, Reason: reason})
	take := func(key, value string, line int) {
		l.set(Setting{Key: "seatunnel.seikan.logs." + key, Value: value, From: from(conf.Pos{File: path, Line: line}, true)})
	}
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		key, value, _ := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		level := log4jLevels[strings.ToLower(value)]
		switch {
		case key == "rootLogger.level" && level != "" && !v.Given("level"):
			lg.Level = level
			take("level", level, number)
		case strings.HasPrefix(key, "rootLogger.appenderRef.") && value == "routingAppender" && !v.Given("per-job"):
			lg.PerJob = true
			take("per-job", "true", number)
		}
	}
}
