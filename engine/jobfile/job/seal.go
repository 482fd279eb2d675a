package job

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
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
type Sealer struct {
	keys []cipher.AEAD // the first one seals
}

// ErrOtherKey means that no key of a Sealer opens a value.
var ErrOtherKey = errors.New("cannot be read with this node's cluster key")

// NewSealer makes a sealer from the cluster key, of any length. It also opens what the other keys have sealed.
func NewSealer(key []byte, others ...[]byte) (*Sealer, error) {
	s := &Sealer{}
	for _, key := range append([][]byte{key}, others...) {
		k := sha256.Sum256(append([]byte("seikan job values\x00"), key...))
		block, err := aes.NewCipher(k[:])
		if err != nil {
			return nil, fmt.Errorf("make the sealer: %w", err)
		}
		aead, err := cipher.NewGCM(block)
		if err != nil {
			return nil, fmt.Errorf("make the sealer: %w", err)
		}
		s.keys = append(s.keys, aead)
	}
	return s, nil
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
// It leaves to SealRest what earlier releases would not open.
func (s *Sealer) Seal(v *conf.Node, sensitive func(plugin, key string) bool) (*conf.Node, error) {
	out := v.Clone()
	var shown []*conf.Field
	hasOriginal := maskedInPlace(out)
	err := changeIn(out, "", "", func(plugin, path string, e *conf.Field) (string, error) {
		text, key := e.Value.Text, path+e.Key
		switch {
		case strings.HasPrefix(text, sealed), text == "", e.Value.Kind == conf.Null, path == previews+".", hasOriginal[e.Value]:
			return text, nil
		case key == "env.job.name" && secret.Contains(text):
			return secret.Mask(text), nil
		}
		whole := isSecretOption(plugin, path, e.Key, sensitive) || textHolds(e.Value, plugin, key+".", sensitive)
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
		all := cutSection(out, previews)
		all.Fields = append(all.Fields, shown...)
		out.Fields = append(out.Fields, conf.Entry(previews, all))
	}
	return out, err
}

// isSecretOption reports whether the whole value of an option is a secret. path leads to the option from its plugin.
func isSecretOption(plugin, path, key string, sensitive func(plugin, key string) bool) bool {
	name := strings.ToLower(key)
	isShaded := name != "username" && slices.Contains(shaded, name)
	return sensitive(plugin, key) || sensitive(plugin, path+key) || isShaded
}

// cutSection removes a section from a configuration and returns it, or an empty one.
func cutSection(root *conf.Node, name string) *conf.Node {
	e := root.Get(name)
	if e == nil {
		return &conf.Node{Kind: conf.Object}
	}
	root.Fields = slices.DeleteFunc(root.Fields, func(other *conf.Field) bool { return other == e })
	return e.Value
}

// preview replaces the sealed values that have a masked form by that form.
func preview(root *conf.Node) error {
	shown := cutSection(root, previews)
	cutSection(root, originals)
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
	cutSection(out, previews)
	if err := s.openRest(out); err != nil {
		return out, err
	}
	return out, changeIn(out, "", "", func(_, _ string, e *conf.Field) (string, error) {
		return s.OpenText(e.Key, e.Value.Text)
	})
}

// SealText encrypts the value of a key. A column of the state store that gets the result must be listed in db/state/sealed.go.
func (s *Sealer) SealText(key, text string) string {
	nonce := make([]byte, s.keys[0].NonceSize())
	_, _ = rand.Read(nonce) // it never fails
	return s.seal(key, text, nonce)
}

func (s *Sealer) seal(key, text string, nonce []byte) string {
	return sealed + base64.StdEncoding.EncodeToString(s.keys[0].Seal(slices.Clone(nonce), nonce, []byte(text), []byte(key)))
}

// OpenText decrypts what SealText returned for the same key. It returns other text unchanged.
func (s *Sealer) OpenText(key, text string) (string, error) {
	if !strings.HasPrefix(text, sealed) {
		return text, nil
	}
	opened, err := s.open(key, text)
	return opened.text, err
}

// openedValue is a decrypted value.
type openedValue struct {
	text     string
	nonce    []byte
	byOwnKey bool // the key that seals has opened it
}

// open tries each key, because a sealed value does not name its own.
func (s *Sealer) open(key, text string) (openedValue, error) {
	n := s.keys[0].NonceSize()
	data, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(text, sealed))
	if err != nil || len(data) < n {
		return openedValue{}, fmt.Errorf("the sealed value of %q is damaged", key)
	}
	for i, aead := range s.keys {
		if clear, err := aead.Open(nil, data[:n], data[n:], []byte(key)); err == nil {
			return openedValue{text: string(clear), nonce: data[:n], byOwnKey: i == 0}, nil
		}
	}
	return openedValue{}, fmt.Errorf("the sealed value of %q %w: every node needs the same seikan-cluster.key", key, ErrOtherKey)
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
