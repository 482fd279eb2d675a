package file

import (
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

var (
	_ plugin.RowLocator       = (*archiveReader)(nil)
	_ plugin.SchemaChanger    = (*joinedWriter)(nil)
	_ plugin.AppendingSink    = (*sink)(nil)
	_ plugin.DataReplacer     = (*sink)(nil)
	_ plugin.DeletionChecker  = (*sink)(nil)
	_ plugin.Dropper          = (*sink)(nil)
	_ plugin.JoinableSink     = (*sink)(nil)
	_ plugin.LimitedSink      = (*sink)(nil)
	_ plugin.NodeBound        = (*sink)(nil)
	_ plugin.ReadableSink     = (*sink)(nil)
	_ plugin.SharedTargetSink = (*sink)(nil)
	_ plugin.TableNamer       = (*sink)(nil)
	_ plugin.WholeSplitSink   = (*sink)(nil)
	_ plugin.WithholdingSink  = (*sink)(nil)
	_ plugin.DryPreparer      = (*sink)(nil)
	_ plugin.DataReader       = (*source)(nil)
	_ plugin.Locator          = (*source)(nil)
	_ plugin.Sampler          = (*source)(nil)
	_ plugin.TableNamer       = (*source)(nil)
	_ plugin.VersionedSource  = (*source)(nil)
)

// Promises are those of every sink that writes files.
var Promises = plugin.AllPromises(plugin.NotKept("single rows of a file cannot be changed")).
	With(plugin.NotKept("the files would have to be read again"), plugin.Counts).
	With(plugin.KeptOnly("except for binary files and files of changes"), plugin.Verifies).
	With(savemode.FirstCommitTerms, plugin.KeepsOld)
