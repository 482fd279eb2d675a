package hosted

import (
	"bytes"
	"context"
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/seal"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// block is a source or sink of one plan, with all of its tables. It has a JVM while it has sessions.
type block struct {
	connector
	job             plugin.Job
	digest          string
	timeout         time.Duration
	acceptsOtherJar bool
	secrets         []string     // the values of its secret options, longest first
	sealer          *seal.Sealer // nil in a check

	mu    sync.Mutex
	child *child // nil without a JVM
}

func (c connector) newBlock(job plugin.Job, opts *option.Values) (*block, error) {
	digest, err := c.digest()
	if err != nil {
		return nil, retry.Permanent(err)
	}
	secrets := secretsIn(c.name, "", opts.Raw())
	slices.SortFunc(secrets, func(a, b string) int { return len(b) - len(a) })
	return &block{connector: c, job: job, digest: digest, secrets: secrets, sealer: seal.New(job.HashKey, true),
		timeout: time.Duration(opts.Int(timeoutKey)) * time.Second, acceptsOtherJar: opts.Bool(otherJarKey)}, nil
}

// secretsIn returns the secrets in the value of an option.
func secretsIn(name, key string, v *conf.Node) (secrets []string) {
	if v.Text != "" && plugin.Sensitive(name, key) {
		secrets = append(secrets, v.Text)
	}
	for _, span := range secret.Find(v.Text) {
		secrets = append(secrets, v.Text[span.Start:span.End])
	}
	for _, f := range v.Fields {
		secrets = append(secrets, secretsIn(name, f.Key, f.Value)...)
	}
	for _, item := range v.Items {
		secrets = append(secrets, secretsIn(name, key, item)...)
	}
	return secrets
}

// maxMessage limits the bytes of a connector's message.
const maxMessage = 2000

// clean returns a text of the connector on one line and without secrets.
func (b *block) clean(text string) string {
	for _, value := range b.secrets {
		text = strings.ReplaceAll(text, value, secret.Masked)
	}
	text = secret.Conceal(strings.Join(strings.Fields(text), " "))
	return strings.ToValidUTF8(text[:min(len(text), maxMessage)], "")
}

// connectorOptions returns the options that the connector gets. CDC sources find their catalog by the exact name.
func (b *block) connectorOptions(opts *option.Values) *conf.Node {
	opts.ReadAll()
	own := opts.Raw().Clone()
	for _, key := range []string{"plugin_name", "hosted", timeoutKey, otherJarKey, changesKey, reopenKey, committedKey} {
		own.Remove(key)
	}
	own.Put("plugin_name", b.name)
	return own
}

// textOf returns the value of an option of the connector, or "".
func textOf(options *conf.Node, key string) string {
	if f := options.Lookup(key); f != nil {
		return f.Value.Text
	}
	return ""
}

// creation begins a request that creates the source or a sink.
func (b *block) creation(op byte, options *conf.Node) []byte {
	id, _ := strconv.ParseInt(b.job.ID, 10, 64) // a check has none
	hasInterval := b.job.Env != nil && b.job.Env.Lookup("checkpoint.interval") != nil
	return request(op, conf.JSON(options), id, b.job.Streaming, b.job.Streaming || hasInterval)
}

// stateVersion is the first byte of sealed state. The digest of the jar and the state follow, sealed together.
const stateVersion = 1

var errNotSealed = retry.Permanent(advice.Errorf("the checkpoint has no sealed state of a hosted connector; " +
	"restore the job with the connector that it had, or start it anew"))

// seal encrypts the state of the connector, which may have passwords.
func (b *block) seal(ctx context.Context, state ...[]byte) ([]byte, error) {
	if !b.sealer.Active() {
		return nil, retry.Permanent(advice.Errorf("a hosted connector keeps state only in a job; run it with seikan run, or submit it"))
	}
	sealed, err := b.sealer.Seal(ctx, append([]byte(b.digest), slices.Concat(state...)...))
	return append([]byte{stateVersion}, sealed...), err
}

// unseal is the inverse of seal. It refuses all other bytes, because Java may run code when it reads them.
func (b *block) unseal(ctx context.Context, stored []byte) ([]byte, error) {
	const digestLength = 2 * sha256.Size
	sealed, known := bytes.CutPrefix(stored, []byte{stateVersion})
	if !known {
		return nil, errNotSealed
	}
	opened, err := b.sealer.Open(ctx, sealed)
	if err != nil {
		return nil, advice.Errorf("open the state of %s: %w", advice.Plain(b.name), err)
	}
	if bytes.Equal(opened, sealed) || len(opened) < digestLength {
		return nil, errNotSealed
	}
	if digest := string(opened[:digestLength]); digest != b.digest && !b.acceptsOtherJar {
		return nil, retry.Permanent(advice.Errorf("the checkpoint comes from another jar of %s, with the SHA-256 %s; install that jar, "+
			"or set hosted.accept_other_jar = true in the connector's block if the new one can read its state", advice.Plain(b.name), advice.Plain(digest)))
	}
	return opened[digestLength:], nil
}
