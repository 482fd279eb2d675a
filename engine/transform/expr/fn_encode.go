package expr

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"math/bits"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var encodingFunctions = []builtin{
	{name: "MD5", params: "s:bytes", doc: "MD5 hash of a string or of bytes, as 32 hexadecimal digits.", make: digest(func(dst, data []byte) []byte {
		sum := md5.Sum(data)
		return hex.AppendEncode(dst, sum[:])
	})},
	{name: "SHA256", params: "s:bytes", doc: "SHA-256 hash of a string or of bytes, as 64 hexadecimal digits.", make: digest(func(dst, data []byte) []byte {
		sum := sha256.Sum256(data)
		return hex.AppendEncode(dst, sum[:])
	})},
	{name: "SHA512", params: "s:bytes", doc: "SHA-512 hash of a string or of bytes, as 128 hexadecimal digits.", make: digest(func(dst, data []byte) []byte {
		sum := sha512.Sum512(data)
		return hex.AppendEncode(dst, sum[:])
	})},
	{name: "MURMUR64", params: "s:bytes", doc: "64-bit hash of a string or of bytes: the first half of MurmurHash3 x64 128 with seed 0, as Guava gives it.", make: func(k *call) (*node, error) {
		return k.rows(record.BigInt, func(r *row) error {
			r.setInt(int64(murmur64(r.text(0))))
			return nil
		})
	}},
	{name: "TO_BASE64", params: "s:bytes charset:text?", doc: "A text in UTF-8 or another character set, or bytes, in Base64.", make: func(k *call) (*node, error) {
		charset, err := k.charset(1)
		if err != nil {
			return nil, err
		}
		if len(k.args) == 2 && k.args[0].typ.Kind == record.Bytes {
			return nil, k.fail(1, "BYTES have no character set")
		}
		return k.rows(record.String, func(r *row) error {
			s := r.text(0)
			if charset != nil {
				if s, err = charset.NewEncoder().Bytes(s); err != nil {
					return advice.Errorf("TO_BASE64: %s has characters that the character set lacks", advice.Value(quoted(r.str(0))))
				}
			}
			r.out.data = base64.StdEncoding.AppendEncode(r.out.data, s)
			return nil
		})
	}},
	{name: "FROM_BASE64", params: "s:text charset:text?", doc: "Reverses TO_BASE64. The result is a string.", make: func(k *call) (*node, error) {
		charset, err := k.charset(1)
		if err != nil {
			return nil, err
		}
		return k.rows(record.String, func(r *row) error {
			start := len(r.out.data)
			var err error
			if r.out.data, err = appendBase64(r.out.data, r.text(0)); err != nil {
				return err
			}
			out := r.out.data[start:]
			if charset != nil {
				if out, err = charset.NewDecoder().Bytes(out); err == nil {
					r.out.data = append(r.out.data[:start], out...)
				}
			}
			if err != nil || !utf8.Valid(out) || (charset != nil && bytes.ContainsRune(out, utf8.RuneError)) {
				return advice.Errorf("FROM_BASE64: the decoded bytes are not valid text in this character set")
			}
			return nil
		})
	}},
}

// charset returns the character set that argument i names, or nil for UTF-8.
func (k *call) charset(i int) (encoding.Encoding, error) {
	if !k.has(i) {
		return nil, nil
	}
	name, ok := k.literal(i)
	if !ok {
		return nil, k.fail(i, "the character set must be a text literal, such as 'GBK'")
	}
	name = strings.ToLower(name)
	if name == "utf-8" || name == "utf8" {
		return nil, nil
	}
	if e, err := ianaindex.IANA.Encoding(name); err == nil && e != nil {
		return e, nil
	}
	e, err := htmlindex.Get(name)
	if err != nil {
		return nil, k.fail(i, "the character set %s is not known; expected one such as 'GBK' or 'ISO-8859-1'", quoted(name))
	}
	return e, nil
}

// appendBase64 decodes text, whose padding may be missing, and appends the result to dst.
func appendBase64(dst, text []byte) ([]byte, error) {
	out, err := base64.RawStdEncoding.AppendDecode(dst, bytes.TrimRight(text, "=\r\n "))
	if err != nil {
		return dst, advice.Errorf("%s is not in Base64", advice.Value(quoted(string(text))))
	}
	return out, nil
}

// murmur64 returns the first 64 bits of MurmurHash3 x64 128 with seed 0.
func murmur64(data []byte) uint64 {
	const c1, c2 = 0x87c37b91114253d5, 0x4cf5ad432745937f
	first := func(k uint64) uint64 { return bits.RotateLeft64(k*c1, 31) * c2 }
	second := func(k uint64) uint64 { return bits.RotateLeft64(k*c2, 33) * c1 }
	mix := func(h uint64) uint64 {
		h = (h ^ h>>33) * 0xff51afd7ed558ccd
		h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
		return h ^ h>>33
	}
	var h1, h2 uint64
	n := uint64(len(data))
	for ; len(data) >= 16; data = data[16:] {
		h1 = (bits.RotateLeft64(h1^first(binary.LittleEndian.Uint64(data)), 27)+h2)*5 + 0x52dce729
		h2 = (bits.RotateLeft64(h2^second(binary.LittleEndian.Uint64(data[8:])), 31)+h1)*5 + 0x38495ab5
	}
	var tail [16]byte
	copy(tail[:], data)
	h1 ^= first(binary.LittleEndian.Uint64(tail[:]))
	h2 ^= second(binary.LittleEndian.Uint64(tail[8:]))
	h1, h2 = h1^n, h2^n
	h1 += h2
	h2 += h1
	h1, h2 = mix(h1), mix(h2)
	return h1 + h2
}

// digest returns the function that hashes its argument with appendHash.
func digest(appendHash func(dst, data []byte) []byte) func(*call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			r.out.data = appendHash(r.out.data, r.text(0))
			return nil
		})
	}
}
