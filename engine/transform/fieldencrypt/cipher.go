package fieldencrypt

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// errNotEncrypted says why a text cannot be decrypted. It does not say more, so that nobody can learn the text from the
// differences between errors.
var errNotEncrypted = advice.Errorf("the text was not encrypted with this key and algorithm, or it was changed")

// parseKey reads an AES key in Base64, with or without base64: in front of it.
func parseKey(text string) ([]byte, error) {
	text = strings.TrimRight(strings.TrimPrefix(strings.TrimSpace(text), "base64:"), "=")
	key, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil {
		return nil, errors.New("the key is not in Base64")
	}
	if n := len(key); n != 16 && n != 24 && n != 32 {
		return nil, fmt.Errorf("the key has %d bytes", n)
	}
	return key, nil
}

// codec encrypts and decrypts single values. It appends its result to dst.
type codec interface {
	// noise is the number of random bytes that a value needs.
	noise() int
	// seal appends the encrypted text. The first noise bytes of it are random.
	seal(dst, random, text []byte) []byte
	open(dst, sealed []byte) ([]byte, error)
}

// gcm puts a nonce of 12 bytes before and a tag of 16 bytes after the encrypted text.
type gcm struct{ cipher.AEAD }

func (c gcm) noise() int { return c.NonceSize() }

func (c gcm) seal(dst, random, text []byte) []byte {
	return c.Seal(append(dst, random...), random, text, nil)
}

func (c gcm) open(dst, sealed []byte) ([]byte, error) {
	if len(sealed) < c.NonceSize() {
		return dst, errNotEncrypted
	}
	out, err := c.Open(dst, sealed[:c.NonceSize()], sealed[c.NonceSize():], nil)
	if err != nil {
		return dst, errNotEncrypted
	}
	return out, nil
}

// cbc puts an initialization vector of 16 bytes before the encrypted text, which is padded as in PKCS #7.
type cbc struct{ cipher.Block }

func (c cbc) noise() int { return aes.BlockSize }

func (c cbc) seal(dst, random, text []byte) []byte {
	pad := aes.BlockSize - len(text)%aes.BlockSize
	dst = append(dst, random...)
	from := len(dst)
	dst = append(append(dst, text...), bytes.Repeat([]byte{byte(pad)}, pad)...)
	cipher.NewCBCEncrypter(c.Block, random).CryptBlocks(dst[from:], dst[from:])
	return dst
}

func (c cbc) open(dst, sealed []byte) ([]byte, error) {
	if len(sealed) < 2*aes.BlockSize || len(sealed)%aes.BlockSize != 0 {
		return dst, errNotEncrypted
	}
	from := len(dst)
	dst = append(dst, sealed[aes.BlockSize:]...)
	text := dst[from:]
	cipher.NewCBCDecrypter(c.Block, sealed[:aes.BlockSize]).CryptBlocks(text, text)
	pad := int(text[len(text)-1])
	if pad == 0 || pad > aes.BlockSize || !bytes.Equal(text[len(text)-pad:], bytes.Repeat([]byte{byte(pad)}, pad)) {
		return dst[:from], errNotEncrypted
	}
	return dst[:len(dst)-pad], nil
}

func newCodec(algorithm string, key []byte) (codec, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	if algorithm == aesCBC {
		return cbc{block}, nil
	}
	aead, err := cipher.NewGCM(block)
	return gcm{aead}, err
}

// converter encrypts or decrypts a value and appends the result to dst.
type converter interface {
	append(dst, text []byte) ([]byte, error)
}

// sealer encrypts the values of one batch. It gets its random bytes at once.
type sealer struct {
	codec
	random []byte
	sealed []byte
}

func newSealer(c codec, values int) *sealer {
	s := &sealer{codec: c, random: make([]byte, values*c.noise())}
	rand.Read(s.random) // never fails
	return s
}

func (s *sealer) append(dst, text []byte) ([]byte, error) {
	s.sealed = s.seal(s.sealed[:0], s.random[:s.noise()], text)
	s.random = s.random[s.noise():]
	return base64.StdEncoding.AppendEncode(dst, s.sealed), nil
}

// opener decrypts values.
type opener struct {
	codec
	sealed []byte
}

func (o *opener) append(dst, text []byte) ([]byte, error) {
	var err error
	if o.sealed, err = base64.StdEncoding.AppendDecode(o.sealed[:0], text); err != nil {
		return dst, errNotEncrypted
	}
	out, err := o.open(dst, o.sealed)
	if err == nil && !utf8.Valid(out[len(dst):]) { // AES_CBC with another key
		return dst, errNotEncrypted
	}
	return out, err
}
