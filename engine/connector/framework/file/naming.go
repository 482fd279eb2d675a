package file

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/record/javacompat/datepattern"
)

// naming creates the names of the written files.
type naming struct {
	expression string
	now        func(time.Time) string
	extension  string
	single     bool
}

func newNaming(opts *option.Values, extension string, single, custom bool) (naming, error) {
	n := naming{expression: transactionVar, extension: extension, single: single}
	if ext := opts.String("filename_extension"); ext != "" {
		n.extension = "." + strings.TrimPrefix(ext, ".")
	}
	if strings.ContainsAny(n.extension, "/\x00") {
		return n, opts.Problem("filename_extension", "a suffix such as .dat", "%q cannot end a file name", n.extension)
	}
	if named(opts) {
		n.expression = opts.String(fileName.Key)
		return n, nil
	}
	if !custom {
		return n, nil
	}
	n.expression = opts.String("file_name_expression")
	if opts.Bool("is_enable_transaction") && !strings.Contains(n.expression, transactionVar) {
		return n, opts.Problem("file_name_expression", orWithoutTransaction,
			"it must contain %s when is_enable_transaction is true", transactionVar)
	}
	now, err := datepattern.Compile(opts.String("filename_time_format"))
	if err != nil {
		return n, opts.Problem("filename_time_format", "a date pattern such as yyyy.MM.dd", "%v", err)
	}
	n.now = now.Format
	if name := n.name("T", "", 0, "", time.Unix(0, 0)); strings.Trim(path.Clean("/"+name), "/") != name || strings.ContainsRune(name, 0) || strings.HasPrefix(path.Base(name), ".") {
		return n, opts.Problem("file_name_expression", "a file name", "%q is not a visible file name under path", name)
	}
	return n, nil
}

// unique reports whether file names differ between transactions.
func (n naming) unique() bool {
	return strings.Contains(n.expression, transactionVar) || strings.Contains(n.expression, uuidVar)
}

// name returns the name of a part. It depends only on its arguments, so a repeated transaction creates the same
// names. distinct is inserted between the expression and the part number.
func (n naming) name(transaction, partition string, part int, distinct string, now time.Time) string {
	name := strings.ReplaceAll(n.expression, transactionVar, transaction)
	if strings.Contains(name, uuidVar) {
		name = strings.ReplaceAll(name, uuidVar, uuidOf(transaction, partition, strconv.Itoa(part)))
	}
	if strings.Contains(name, nowVar) {
		name = strings.ReplaceAll(name, nowVar, n.now(now))
	}
	return n.numbered(name, part, distinct)
}

// numbered returns the name of a part that is called name.
func (n naming) numbered(name string, part int, distinct string) string {
	name += distinct
	if !n.single || part > 0 {
		name += "_" + strconv.Itoa(part)
	}
	return name + n.extension
}

// uuidOf returns a name-based UUID (version 8 of RFC 9562, from SHA-256).
func uuidOf(parts ...string) string {
	h := sha256.New()
	for _, p := range parts {
		fmt.Fprintf(h, "%d:%s", len(p), p)
	}
	b := h.Sum(nil)[:16]
	b[6], b[8] = b[6]&0x0f|0x80, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

var orWithoutTransaction = advice.Define("or %s", advice.Set("is_enable_transaction", "false"))
