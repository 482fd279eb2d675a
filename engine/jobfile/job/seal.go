package job

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
)

// sealed is the prefix of a value that can only be read with the cluster key. The nonce and the AES-256-GCM
// ciphertext follow, in base64. The option's name is authenticated, so a sealed password cannot be moved to an option
// that is shown.
const sealed = "sealed:v1:"

// Sealed occurs in the stored text of every job with sealed values.
const Sealed = `"` + sealed

// Sealer encrypts the values of sensitive options before a job is stored, and decrypts them where the job runs.
type Sealer struct{ aead cipher.AEAD }

// NewSealer makes a sealer from the cluster key, of any length.
func NewSealer(key []byte) (*Sealer, error) {
	k := sha256.Sum256(append([]byte("seikan job values\x00"), key...))
	block, err := aes.NewCipher(k[:])
	if err != nil {
		return nil, fmt.Errorf("make the sealer: %w", err)
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		return nil, fmt.Errorf("make the sealer: %w", err)
	}
	return &Sealer{aead}, nil
}

// previews is the section of a stored job that has the masked form of each value that is sealed because of a password
// inside it, such as a URL, so that the job can be shown without the key. Earlier releases ignore the section.
const previews = "sealed_previews"

// previewKey returns the key of a sealed value in previews: its nonce.
func previewKey(text string) string {
	rest := strings.TrimPrefix(text, sealed)
	return rest[:min(len(rest), 16)]
}

// Seal returns a copy of a job's configuration in which the values of sensitive options are sealed, and those with a password
// inside. sensitive is as for Redact. The job's name is masked instead. Values that are sealed already stay as they are.
//
// Texts that are items of a list are not sealed, because earlier releases would not open them.
func (s *Sealer) Seal(v *conf.Node, sensitive func(plugin, key string) bool) (*conf.Node, error) {
	out := v.Clone()
	var shown []*conf.Field
	err := changeIn(out, "", "", func(plugin, path string, e *conf.Field) (string, error) {
		text, key := e.Value.Text, path+e.Key
		switch {
		case strings.HasPrefix(text, sealed), text == "", e.Value.Kind == conf.Null, path == previews+".":
			return text, nil
		case key == "env.job.name" && secret.Contains(text):
			return secret.Mask(text), nil
		}
		name := strings.ToLower(e.Key)
		whole := sensitive(plugin, e.Key) || sensitive(plugin, key) || name != "username" && slices.Contains(shaded, name) ||
			textHolds(e.Value, plugin, key+".", sensitive)
		// A schedule fills in its start in the stored text, which it cannot do in a sealed value.
		if !whole && (!secret.Contains(text) || refersToStart(text)) {
			return text, nil
		}
		closed := s.SealText(e.Key, text)
		if !whole {
			shown = append(shown, conf.Entry(previewKey(closed), secret.Mask(text)))
		}
		return closed, nil
	})
	if len(shown) > 0 {
		all := cutPreviews(out)
		all.Fields = append(all.Fields, shown...)
		out.Fields = append(out.Fields, conf.Entry(previews, all))
	}
	return out, err
}

// cutPreviews removes the section previews from a configuration and returns it, or an empty one.
func cutPreviews(root *conf.Node) *conf.Node {
	e := root.Get(previews)
	if e == nil {
		return &conf.Node{Kind: conf.Object}
	}
	root.Fields = slices.DeleteFunc(root.Fields, func(other *conf.Field) bool { return other == e })
	return e.Value
}

// preview replaces the sealed values that have a masked form by that form.
func preview(root *conf.Node) error {
	shown := cutPreviews(root)
	return changeIn(root, "", "", func(_, _ string, e *conf.Field) (string, error) {
		if strings.HasPrefix(e.Value.Text, sealed) {
			if masked := shown.Get(previewKey(e.Value.Text)); masked != nil {
				return masked.Value.Text, nil
			}
		}
		return e.Value.Text, nil
	})
}

// Open returns a copy of v in which sealed values are readable again.
func (s *Sealer) Open(v *conf.Node) (*conf.Node, error) {
	out := v.Clone()
	cutPreviews(out)
	return out, changeIn(out, "", "", func(_, _ string, e *conf.Field) (string, error) {
		return s.OpenText(e.Key, e.Value.Text)
	})
}

// SealText encrypts the value of a key.
func (s *Sealer) SealText(key, text string) string {
	nonce := make([]byte, s.aead.NonceSize())
	_, _ = rand.Read(nonce) // it never fails
	return sealed + base64.StdEncoding.EncodeToString(s.aead.Seal(nonce, nonce, []byte(text), []byte(key)))
}

// OpenText decrypts what SealText returned for the same key. It returns other text unchanged.
func (s *Sealer) OpenText(key, text string) (string, error) {
	rest, is := strings.CutPrefix(text, sealed)
	if !is {
		return text, nil
	}
	data, err := base64.StdEncoding.DecodeString(rest)
	if err != nil || len(data) < s.aead.NonceSize() {
		return "", fmt.Errorf("the sealed value of %q is damaged", key)
	}
	n := s.aead.NonceSize()
	clear, err := s.aead.Open(nil, data[:n], data[n:], []byte(key))
	if err != nil {
		return "", fmt.Errorf("the sealed value of %q cannot be read with this node's cluster key: every node needs the same seikan-cluster.key", key)
	}
	return string(clear), nil
}

// changeIn gives each option below v that has a scalar value the text that f returns. path leads to it from its plugin.
func changeIn(v *conf.Node, plugin, path string, f func(plugin, path string, e *conf.Field) (string, error)) error {
	if v == nil {
		return nil
	}
	if name := v.Get(pluginName); name != nil && name.Value.Scalar() {
		plugin, path = name.Value.Text, ""
	}
	for _, i := range v.Items {
		if err := changeIn(i, plugin, path, f); err != nil {
			return err
		}
	}
	for _, e := range v.Fields {
		if !e.Value.Scalar() {
			inPlugin, inPath := within(e, plugin, path)
			if err := changeIn(e.Value, inPlugin, inPath, f); err != nil {
				return err
			}
			continue
		}
		text, err := f(plugin, path, e)
		if err != nil {
			return err
		}
		if text != e.Value.Text {
			e.Value.Text = text
			e.Value.Kind = conf.String
			e.Value.Quoted = true
		}
	}
	return nil
}
