package auth

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/secure/precis"
)

// Passwords are hashed with argon2id as OWASP recommends: 19 MiB, two passes, one thread.
const (
	hashMemory = 19 << 10 // KiB
	hashPasses = 2
	hashLength = 32
	saltLength = 16
)

// MinPassword is the fewest characters of a password.
const MinPassword = 12

const maxPassword = 256

// CheckPassword returns what is wrong with a new password; nil: nothing.
func CheckPassword(password string) error {
	switch n := utf8.RuneCountInString(password); {
	case n < MinPassword:
		return invalid("password", fmt.Sprintf("The password must have at least %d characters, not %d.", MinPassword, n))
	case n > maxPassword:
		return invalid("password", fmt.Sprintf("The password must have at most %d characters, not %d.", maxPassword, n))
	}
	if _, err := precis.OpaqueString.String(password); err != nil {
		return invalid("password", "The password must not have control characters.")
	}
	return nil
}

// hasher hashes passwords, two at a time, so that sign-ins take neither all memory nor all processors.
type hasher chan struct{}

func newHasher() hasher { return make(hasher, 2) }

func (h hasher) key(ctx context.Context, password string, salt []byte, passes, memory uint32, threads uint8, length int) ([]byte, error) {
	if same, err := precis.OpaqueString.String(password); err == nil { // however the keyboard composes letters
		password = same
	}
	select {
	case h <- struct{}{}:
		defer func() { <-h }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return argon2.IDKey([]byte(password), salt, passes, memory, threads, uint32(length)), nil
}

// hash returns the hash of a password in PHC format.
func (h hasher) hash(ctx context.Context, password string) (string, error) {
	salt := make([]byte, saltLength)
	_, _ = rand.Read(salt) // never fails
	key, err := h.key(ctx, password, salt, hashPasses, hashMemory, 1, hashLength)
	b64 := base64.RawStdEncoding.EncodeToString
	return fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=1$%s$%s", argon2.Version, hashMemory, hashPasses, b64(salt), b64(key)), err
}

// matches reports whether a hash is that of a password. With an empty hash it takes as long and returns false.
func (h hasher) matches(ctx context.Context, hash, password string) (bool, error) {
	memory := uint32(hashMemory)
	passes := uint32(hashPasses)
	threads := uint8(1)
	salt, want := make([]byte, saltLength), make([]byte, hashLength)
	known := hash != ""
	if known {
		parts := strings.Split(hash, "$")
		if len(parts) != 6 || parts[1] != "argon2id" || parts[2] != fmt.Sprintf("v=%d", argon2.Version) {
			return false, fmt.Errorf("the password's hash has an unknown form")
		}
		var err, err2, err3 error
		_, err = fmt.Sscanf(parts[3], "m=%d,t=%d,p=%d", &memory, &passes, &threads)
		salt, err2 = base64.RawStdEncoding.DecodeString(parts[4])
		want, err3 = base64.RawStdEncoding.DecodeString(parts[5])
		if err != nil || err2 != nil || err3 != nil || memory > 1<<18 || passes == 0 || passes > 100 || threads == 0 || len(want) < saltLength {
			return false, fmt.Errorf("the password's hash is damaged")
		}
	}
	if utf8.RuneCountInString(password) > maxPassword {
		return false, nil
	}
	got, err := h.key(ctx, password, salt, passes, memory, threads, len(want))
	return err == nil && known && subtle.ConstantTimeCompare(got, want) == 1, err
}
