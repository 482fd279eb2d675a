package azure

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blockblob"

	"seikan/engine/foundation/clock"
	"seikan/storage"
	"seikan/storage/transfer"
)

const (
	copyPollInterval = 250 * time.Millisecond
	maxCopyStarts    = 4
)

var (
	_ transfer.StagingCopier   = uploader{}
	_ transfer.ExclusiveCopier = uploader{}
)

// StagesByCopy implements transfer.StagingCopier.
func (uploader) StagesByCopy() {}

// CopyObject implements transfer.Copier.
func (u uploader) CopyObject(ctx context.Context, from, to string) error {
	return u.copy(ctx, from, transfer.Target{Key: to})
}

// CopyNew implements transfer.ExclusiveCopier.
func (u uploader) CopyNew(ctx context.Context, from, to string) error {
	return u.copy(ctx, from, transfer.Target{Key: to, Create: true})
}

// copy returns when the target is complete.
//
// Azure may copy in the background. The target is empty meanwhile, and stays so if the source is deleted. A late second copy could
// thus destroy a committed file, so the target records its source, and a copy starts only if the target is still as it was seen.
func (u uploader) copy(ctx context.Context, from string, to transfer.Target) error {
	source, err := u.s.object(ctx, from)
	if err != nil {
		return err
	}
	to.Writer = fmt.Sprintf("%x", sha256.Sum256([]byte(from+string(*source.ETag))))
	emptyBlob := transfer.Target{Key: to.Key, Writer: to.Writer + "-empty"}
	for started := 0; ; {
		target, err := u.s.properties(ctx, to.Key)
		isCopy := metadataValue(target.Metadata, writerKey) == to.Writer
		switch {
		case err != nil:
		case valueOf(target.CopyStatus) == blob.CopyStatusTypePending:
			err = clock.Sleep(ctx, copyPollInterval)
		case isCopy && isObject(target.Metadata, target.CopyStatus):
			return nil
		case isCopy && started > 0:
			failure := fmt.Errorf("the copy of %s did not finish: %s", from, valueOf(target.CopyStatusDescription))
			return errors.Join(failure, u.s.deleteBlob(ctx, to.Key, ifUnchanged(target.ETag)))
		case to.Create && target.ETag != nil && !isCopy && metadataValue(target.Metadata, writerKey) != emptyBlob.Writer:
			return storage.ErrExist
		case started == maxCopyStarts:
			return errors.New("another writer keeps changing the blob")
		case started > 0 && target.ETag == nil:
			started++
			err = u.discardBlocks(ctx, emptyBlob)
		default:
			started++
			var finished bool
			if finished, err = u.startCopy(ctx, from, to, ifUnchanged(target.ETag)); finished {
				return nil
			}
		}
		if err != nil {
			return err
		}
	}
}

// startCopy starts a copy if the target meets the condition.
func (u uploader) startCopy(ctx context.Context, from string, to transfer.Target, condition *blob.AccessConditions) (finished bool, err error) {
	options := blob.StartCopyFromURLOptions{Metadata: metadataFor(to), AccessConditions: condition}
	response, err := u.s.container.NewBlobClient(to.Key).StartCopyFromURL(ctx, u.s.container.NewBlobClient(from).URL(), &options)
	switch {
	case u.IsTaken(err):
		return false, nil
	case isMissing(err):
		return false, storage.ErrNotExist
	}
	return valueOf(response.CopyStatus) == blob.CopyStatusTypeSuccess, err
}

// discardBlocks replaces uncommitted blocks by an empty blob. Azurite refuses a copy to a free key that has such blocks.
func (u uploader) discardBlocks(ctx context.Context, t transfer.Target) error {
	options := blockblob.CommitBlockListOptions{Metadata: metadataFor(t), AccessConditions: ifMissing()}
	_, err := u.s.container.NewBlockBlobClient(t.Key).CommitBlockList(ctx, nil, &options)
	if u.IsTaken(err) {
		return nil
	}
	return err
}
