package worker

import (
	"slices"
	"time"
)

// volumes are the names of the volumes that hold the paths the master asks about.
type volumes struct {
	asked []string
	names map[string]string
	// resolving has the paths being resolved, which never ends on a mount that hangs. true: the path was asked
	// for again since, so that the result may be outdated.
	resolving   map[string]bool
	nextRefresh time.Time // when all are resolved again, since something may have been mounted
}

const resolveEvery = 2 * time.Second

// askVolumes takes in the paths that the master asks about; w.mu is held.
func (w *Worker) askVolumes(paths []string) {
	v := &w.volumes
	if slices.Equal(v.asked, paths) {
		return
	}
	before := v.asked
	v.asked = paths
	for path := range v.names {
		if !slices.Contains(paths, path) {
			delete(v.names, path)
		}
	}
	for _, path := range paths {
		if !slices.Contains(before, path) {
			w.resolveVolume(path)
		}
	}
	v.nextRefresh = w.now().Add(resolveEvery)
}

// refreshVolumes resolves the paths again when that is due; w.mu is held.
func (w *Worker) refreshVolumes() {
	v := &w.volumes
	if len(v.asked) == 0 || !w.now().After(v.nextRefresh) {
		return
	}
	v.nextRefresh = w.now().Add(resolveEvery)
	for _, path := range v.asked {
		if _, busy := v.resolving[path]; !busy {
			w.resolveVolume(path)
		}
	}
}

// resolveVolume finds the volume of a path in the background; w.mu is held.
func (w *Worker) resolveVolume(path string) {
	v := &w.volumes
	if v.resolving == nil {
		v.resolving = map[string]bool{}
		v.names = map[string]string{}
	}
	if _, busy := v.resolving[path]; busy {
		v.resolving[path] = true
		return
	}
	v.resolving[path] = false
	go func() {
		name := w.cfg.Volume(path)
		w.mu.Lock()
		defer w.mu.Unlock()
		stale := v.resolving[path]
		delete(v.resolving, path)
		old, known := v.names[path]
		switch {
		case !slices.Contains(v.asked, path): // the master has lost interest
		case stale:
			w.resolveVolume(path)
		case !known || old != name:
			v.names[path] = name
			w.reportSoon()
		}
	}()
}
