package expr

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var encryptionFunctions = []builtin{
	{name: "AES_ENCRYPT", params: "s:text key:text iv:text?", volatile: true, doc: "AES in CBC mode, in Base64. The key is base64: followed by 16, 24 or 32 bytes in Base64, or any password, " +
		"of whose SHA-256 hash the first 16 bytes count. The result starts with a random initialization vector, unless iv, a string of 16 bytes, is given.", make: func(k *call) (*node, error) {
		key := k.block(1, aesKey)
		return k.rows(record.String, func(r *row) error {
			block, err := key(r)
			if err != nil {
				return err
			}
			var out []byte
			iv := make([]byte, aes.BlockSize)
			if len(r.a) == 3 {
				iv = r.text(2)
				if len(iv) != aes.BlockSize {
					return errVector
				}
			} else {
				rand.Read(iv) // never fails
				out = append(out, iv...)
			}
			r.out.data = base64.StdEncoding.AppendEncode(r.out.data, encryptBlocks(cipher.NewCBCEncrypter(block, iv), out, r.text(0)))
			return nil
		})
	}},
	{name: "AES_DECRYPT", params: "s:text key:text iv:text?", doc: "Reverses AES_ENCRYPT.", make: func(k *call) (*node, error) {
		key := k.block(1, aesKey)
		return k.rows(record.String, func(r *row) error {
			block, err := key(r)
			if err != nil {
				return err
			}
			sealed, err := appendBase64(nil, r.text(0))
			if err != nil {
				return advice.Errorf("AES_DECRYPT: %w", err)
			}
			var iv []byte
			if len(r.a) == 3 {
				iv = r.text(2)
				if len(iv) != aes.BlockSize {
					return errVector
				}
			} else if len(sealed) > aes.BlockSize {
				iv, sealed = sealed[:aes.BlockSize], sealed[aes.BlockSize:]
			} else {
				return errNotEncrypted
			}
			return r.decrypt(cipher.NewCBCDecrypter(block, iv), sealed)
		})
	}},
	{name: "DES_ENCRYPT", params: "password:text s:text", doc: "DES by the first 8 bytes of the password, in CBC mode with the initialization vector 12345678, in Base64, as SeaTunnel writes it. " +
		"For old data only: DES is not safe.", make: func(k *call) (*node, error) {
		key := k.block(0, desKey)
		return k.rows(record.String, func(r *row) error {
			block, err := key(r)
			if err != nil {
				return err
			}
			r.out.data = base64.StdEncoding.AppendEncode(r.out.data, encryptBlocks(cipher.NewCBCEncrypter(block, desVector), nil, r.text(1)))
			return nil
		})
	}},
	{name: "DES_DECRYPT", params: "password:text s:text mode:text?", doc: "Reverses DES_ENCRYPT. The first release of Seikan encrypted in ECB mode, which the ciphertext does not reveal: " +
		"the mode 'ECB' reads such texts.", make: func(k *call) (*node, error) {
		key, mode := k.block(0, desKey), "CBC"
		if len(k.args) == 3 {
			mode, _ = k.literal(2)
			mode = strings.ToUpper(mode)
			if mode != "CBC" && mode != "ECB" {
				return nil, k.fail(2, "the mode is 'CBC' or 'ECB'")
			}
		}
		return k.rows(record.String, func(r *row) error {
			block, err := key(r)
			if err != nil {
				return err
			}
			sealed, err := appendBase64(nil, r.text(1))
			if err != nil {
				return advice.Errorf("DES_DECRYPT: %w", err)
			}
			if mode == "ECB" {
				return r.decrypt(ecb{block}, sealed)
			}
			return r.decrypt(cipher.NewCBCDecrypter(block, desVector), sealed)
		})
	}},
}

var (
	desVector       = []byte("12345678") // SeaTunnel's initialization vector
	errVector       = advice.Errorf("iv, the initialization vector, must have 16 bytes")
	errNotEncrypted = advice.Errorf("the text was not encrypted with this key, or was encrypted in a different mode")
)

func desKey(password []byte) (cipher.Block, error) {
	if len(password) < des.BlockSize {
		return nil, advice.Errorf("DES needs a password of at least 8 bytes")
	}
	return des.NewCipher(password[:des.BlockSize])
}

func aesKey(key []byte) (cipher.Block, error) {
	text, ok := bytes.CutPrefix(key, []byte("base64:"))
	if !ok {
		sum := sha256.Sum256(key)
		return aes.NewCipher(sum[:16])
	}
	raw, err := appendBase64(nil, text)
	if err != nil {
		return nil, advice.Errorf("the key is not in Base64")
	}
	if n := len(raw); n != 16 && n != 24 && n != 32 {
		return nil, advice.Errorf("the key has %d bytes; expected 16, 24 or 32", advice.Value(n))
	}
	return aes.NewCipher(raw)
}

// block returns the cipher for the key in argument i, which is only made once if the key is a literal.
func (k *call) block(i int, by func(key []byte) (cipher.Block, error)) func(r *row) (cipher.Block, error) {
	if text, ok := k.literal(i); ok {
		block, err := by([]byte(text))
		return func(*row) (cipher.Block, error) { return block, err }
	}
	return func(r *row) (cipher.Block, error) { return by(r.text(i)) }
}

// encryptBlocks appends the encrypted text to dst, padded as in PKCS #7.
func encryptBlocks(mode cipher.BlockMode, dst, text []byte) []byte {
	from := len(dst)
	pad := mode.BlockSize() - len(text)%mode.BlockSize()
	dst = append(append(dst, text...), bytes.Repeat([]byte{byte(pad)}, pad)...)
	mode.CryptBlocks(dst[from:], dst[from:])
	return dst
}

// decrypt appends the decrypted text to the result.
func (r *row) decrypt(mode cipher.BlockMode, sealed []byte) error {
	n := len(sealed)
	if n == 0 || n%mode.BlockSize() != 0 {
		return errNotEncrypted
	}
	mode.CryptBlocks(sealed, sealed)
	pad := int(sealed[n-1])
	if pad == 0 || pad > mode.BlockSize() || !bytes.Equal(sealed[n-pad:], bytes.Repeat([]byte{byte(pad)}, pad)) || !utf8.Valid(sealed[:n-pad]) {
		return errNotEncrypted
	}
	r.append(sealed[:n-pad]...)
	return nil
}

// ecb decrypts every block by itself.
type ecb struct{ cipher.Block }

func (e ecb) CryptBlocks(dst, src []byte) {
	for i := 0; i < len(src); i += e.BlockSize() {
		e.Decrypt(dst[i:], src[i:])
	}
}
