package hive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// transaction is what the sink needs to know of a stored commit of file.Table.
type transaction struct {
	Keep  bool   `json:"keep"` // it publishes nothing
	Dir   string `json:"dir"`  // of the staged files
	Path  string `json:"path"` // of the table
	Files []struct {
		Partition string `json:"partition"`
		Name      string `json:"name"`
	} `json:"files"`
}

// noPartition is the directory in which file.Table stages the files of a table without partitions.
const noPartition = "NON_PARTITION"

func transactionOf(commit plugin.State) (tx transaction, _ error) {
	if err := json.Unmarshal(commit.Data, &tx); err != nil {
		return tx, retry.Permanent(fmt.Errorf("read a commit of %s: %w", pluginName, err))
	}
	return tx, nil
}

// separate divides commits into those that publish files and those that only keep them staged.
func separate(commits []plugin.State) (publishing, keeping []plugin.State, _ error) {
	for _, commit := range commits {
		tx, err := transactionOf(commit)
		switch {
		case err != nil:
			return nil, nil, err
		case tx.Keep:
			keeping = append(keeping, commit)
		default:
			publishing = append(publishing, commit)
		}
	}
	return publishing, keeping, nil
}

// Withholds implements plugin.WithholdingSink. The files of a table are always staged, and have unique names.
func (*sink) Withholds() bool { return true }

// StillStaged implements plugin.WithholdingSink. The table may have been dropped or moved, or tmp_path emptied.
func (s *sink) StillStaged(ctx context.Context, task plugin.Task, commits []plugin.State) (bool, error) {
	t, err := s.open(ctx, task)
	if errors.Is(err, metastore.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	sys, err := s.cluster.system(ctx, t.location)
	if err != nil {
		return false, err
	}
	for _, commit := range commits {
		tx, err := transactionOf(commit)
		if err != nil || tx.Path != t.location.Path {
			return false, err
		}
		for _, f := range tx.Files {
			_, err := sys.Stat(ctx, path.Join(tx.Dir, cmp.Or(f.Partition, noPartition), f.Name))
			if errors.Is(err, fs.ErrNotExist) {
				return false, nil
			}
			if err != nil {
				return false, fmt.Errorf("look for the staged files of table %s: %w", s.path, err)
			}
		}
	}
	return true, nil
}
