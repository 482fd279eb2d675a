package file

import (
	"context"
	"path"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/feed"
)

// findMove implements feed.Witness.FindMove.
func (s *source) findMove(ctx context.Context, table string, delivered map[string]string) (feed.Move, error) {
	for _, t := range s.tables {
		replacesCopies := t.format.Name() == binaryFormat
		if t.schema.Table() == table && t.onlyNew && !t.rootVaries && !replacesCopies {
			return t.findMove(ctx, delivered)
		}
	}
	return feed.NotMoved, nil
}

func (t *table) findMove(ctx context.Context, delivered map[string]string) (found feed.Move, _ error) {
	byName := map[string][]origin{}
	for name, text := range delivered {
		if o := (origin{delivery: parseDelivery(text), path: path.Clean(name)}); o.size > 0 {
			byName[path.Base(name)] = append(byName[path.Base(name)], o)
		}
	}
	for f := range t.found.files.all() {
		for _, o := range byName[path.Base(f.Path)] {
			move, err := t.moveOf(ctx, o, f, found)
			if err != nil || move == feed.FolderMoved {
				return move, err
			}
			found = max(found, move)
		}
	}
	return found, nil
}

// moveOf compares a file with a delivered one. It reads the file only if nothing is known yet.
func (t *table) moveOf(ctx context.Context, o origin, f Info, known feed.Move) (feed.Move, error) {
	if !strings.HasSuffix(o.path, "/"+relative(t.root, f.Path)) || o.size != f.Size {
		return feed.NotMoved, nil
	}
	hasItsTime := o.hasSizeAndTime(f)
	isFollowed := t.followsFolders() && t.movedWithFolder(ctx, o.path, f)
	switch {
	case hasItsTime && isFollowed:
		return feed.FolderMoved, nil
	case known != feed.NotMoved:
		return feed.NotMoved, nil
	case isFollowed:
		return t.moveIfEqual(ctx, o, f, feed.Recopied)
	case !hasItsTime || !t.isGone(ctx, o.path):
		return feed.NotMoved, nil
	case o.digest == 0 && !o.hasRoundTime():
		return feed.FilesMoved, nil
	}
	return t.moveIfEqual(ctx, o, f, feed.FilesMoved)
}

func (t *table) moveIfEqual(ctx context.Context, o origin, f Info, move feed.Move) (feed.Move, error) {
	next, err := t.compare(ctx, o.content, o.from, f)
	if err != nil || !next.unchanged {
		return feed.NotMoved, err
	}
	return move, nil
}

func hasVariable(opts *option.Values, key string) bool {
	value := opts.Raw().Lookup(key)
	return value != nil && value.Value.Template != ""
}
