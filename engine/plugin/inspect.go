package plugin

import (
	"context"
	"errors"
	"fmt"
	"math"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// InspectFunc detects how to read the data that a block names, in order to generate a job. It reads about size bytes, or
// all with WholeData. Options that the block has are not guessed.
type InspectFunc func(ctx context.Context, job Job, block *conf.Node, size int64) (*Inspection, error)

// Inspection is the result of an InspectFunc.
type Inspection struct {
	Block *conf.Node // with all options that the source needs, except for those that Values decides
	Recognized
	Values  *infer.Table // nil if the data has its own schema
	Sampled bool         // Values has not seen all rows
	Rejects bool         // some of the rows that were seen cannot be read
	Format  string       // file_format_type
	Key     string       // column that identifies a row although the schema does not say so, or ""
	Files   int
	Bytes   int64
	// Parts describes each of the files that were looked at if they are not one table. Then nothing else is known.
	Parts []string
}

// WholeData is a size of a sample that includes all data.
const WholeData = math.MaxInt64

// Recognizer is a Format that detects how to read a file, in order to generate a job.
type Recognizer interface {
	// Recognize looks at a file. It returns nil if the file is of another format.
	Recognize(ctx context.Context, f File, p Probe) (*Recognized, error)
}

// Probe is what a Recognizer is given.
type Probe struct {
	Options *option.Values // of the source, as far as the user has set them
	Size    int64          // how many bytes to read if the start of the file does not show all columns
	Values  *infer.Table   // of all files of this format, see Recognized.Observed
}

// Recognized says how to read a file.
type Recognized struct {
	Options  []*conf.Field // to set, besides file_format_type and the schema
	Columns  []string      // nil if the format needs no schema
	Optional int           // see infer.Header
	// Nested are those of the Columns that release 0.2.0 left out, so that a target which it has created lacks them.
	Nested []string
	// Prefixed are the longer names of fields, such as those with a namespace prefix. A column with such a name gets the field instead
	// of one of Columns.
	Prefixed []string
	// Observed indicates that the values are in Probe.Values. Otherwise, they are read as strings to find their types.
	Observed bool
	// Partial indicates that Probe.Size was too small, and that a reader would not notice if the rest of the file had
	// other columns.
	Partial   bool
	Encoding  string            // character set of text files
	Delimiter string            // between the fields, or ""
	Header    int               // number of the row with the names of the columns, or 0
	Sheet     string            // of a workbook, which is read
	Sheets    []string          // all of its sheets that are not hidden, in order
	Hidden    []string          // its hidden sheets
	Notes     []*advice.Message // what is in doubt, in whole sentences
	// Omits lists what Options may leave out without the user having asked for it.
	Omits []Omission
	// Rivals are other values that guessed options may have. A copy prefers one with which its target was written.
	Rivals []Rival
}

// Rival is another value for an option whose value is a guess.
type Rival struct {
	Key, Value string
	Columns    []string // with this value, or nil if they are the same
	Former     bool     // an earlier release chose this value
}

// Observer is a FileReading whose rows say more about their types than their columns do as strings.
type Observer interface {
	// Observe makes the readers add each row to a table. Only one of them may run at a time.
	Observe(values *infer.Table)
}

type mismatch struct{ error }

func (m mismatch) Unwrap() error { return m.error }

// Mismatch marks the error for data that does not fit the schema or the options of a source, which may have been
// inferred from a sample.
func Mismatch(err error) error { return mismatch{err} }

// MismatchOf returns the error in a chain that was marked by Mismatch, or nil.
func MismatchOf(err error) error {
	m, _ := errors.AsType[mismatch](err)
	return m.error
}

// Sampler is a Source that chooses what to read of large data, so that a sample shows all of it.
type Sampler interface {
	// Sample returns splits from which to read about size bytes in equal shares. all says that the splits are all there
	// are.
	Sample(ctx context.Context, size int64) (splits []Split, all bool, err error)
}

// ReadSample passes about size bytes of a source to yield. all says that these were all rows.
func ReadSample(ctx context.Context, task Task, s Source, size int64, yield func(*record.Batch)) (all bool, err error) {
	splits, all, err := sampleSplits(ctx, task, s, size)
	if err != nil {
		return false, err
	}
	for i, split := range splits {
		share := size / int64(len(splits)-i) // what earlier splits did not use is left for the others
		n, ended, err := readSome(ctx, task, s, split, share, yield)
		if err != nil {
			return false, err
		}
		size -= n
		all = all && ended
	}
	return all, nil
}

// sampleSplits returns the splits from which to take a sample, and whether the source has no others.
func sampleSplits(ctx context.Context, task Task, s Source, size int64) ([]Split, bool, error) {
	if sampler := ResolveSource(s).Sampler; sampler != nil {
		return sampler.Sample(ctx, size)
	}
	e, err := s.Enumerator(ctx, task, nil)
	if err != nil {
		return nil, false, err
	}
	found, err := e.Discover(ctx)
	splits := found.Splits
	for err == nil && !found.Done && size == WholeData {
		found, err = e.Discover(ctx)
		splits = append(splits, found.Splits...)
	}
	return splits, found.Done, errors.Join(err, e.Close())
}

// readSome reads a split until it has read size bytes. It returns their number, and whether the split has ended.
func readSome(ctx context.Context, task Task, s Source, split Split, size int64, yield func(*record.Batch)) (n int64, ended bool, err error) {
	r, err := s.Reader(ctx, task)
	if err != nil {
		return 0, false, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	if err := r.Add(ctx, split); err != nil {
		return 0, false, err
	}
	for n < size && !ended {
		e, err := poll(ctx, r)
		if err != nil {
			return n, false, fmt.Errorf("read a sample: %w", err)
		}
		if e.Batch == nil {
			continue
		}
		if e.Batch.Rows() > 0 {
			yield(e.Batch)
			n += e.Batch.Bytes
		}
		ended = e.Batch.To.Done
		e.Batch.Release()
	}
	return n, ended, nil
}
