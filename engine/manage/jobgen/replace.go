package jobgen

import (
	"os"
	"path/filepath"
	"slices"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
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

// dropsData reports whether the target may lack rows or values of the source on purpose. Any other copy may convert a file in place.
func (c Copy) dropsData() bool {
	return c.Query != "" || !c.Choices.empty() || hasKey(c.Env, plan.MaxRowsKey)
}

// readsTarget reports whether the source names the single file that the copy writes.
func (c Copy) readsTarget() bool {
	if !c.From.IsLocal() || !c.To.IsLocal() {
		return !c.To.IsLocal() && c.From.Scheme == c.To.Scheme && c.From.Absolute() == c.To.Absolute()
	}
	target, _ := os.Stat(c.To.Path)          // a missing file is the same as no other
	matches, _ := filepath.Glob(c.From.Path) // the path need not be a pattern
	return slices.ContainsFunc(append(matches, c.From.Path), func(path string) bool {
		source, _ := os.Stat(path)
		return os.SameFile(source, target)
	})
}
