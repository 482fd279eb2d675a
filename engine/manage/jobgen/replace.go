package jobgen

import (
	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
)

// LimitReplacing lets seikan copy --replace delete only those files of a folder that a sink has named, and if confirmed, the
// other files of its format. printed indicates that the job is printed, so that a folder takes the place of a stream,
// and the sink has to overwrite a single file.
func (p *Endpoint) LimitReplacing(confirmed, printed bool) {
	isFolder := p.hasFiles() && !p.IsFile()
	if p.Stream {
		isFolder = printed
	}
	if p.sets(file.ReplaceFilesKey) {
		return
	}
	if printed && !isFolder && p.IsFile() {
		p.Settings = append(p.Settings, conf.Entry(file.ReplaceFilesKey, file.ReplaceName))
	}
	if !isFolder {
		return
	}
	scope := file.ReplaceOwn
	if confirmed {
		scope = file.ReplaceFormat
	}
	p.Settings = append(p.Settings, conf.Entry(file.ReplaceFilesKey, scope))
}
