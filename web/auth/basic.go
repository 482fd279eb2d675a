package auth

import (
	"crypto/subtle"
	"net/http"
	"strings"
	"sync"
	"time"
)

// Basic is the name and password of SeaTunnel's enable-basic-auth. They identify no user, so they give neither a role nor groups.
type Basic struct {
	User     string
	Password string    // "" matches no password
	Accounts *Accounts // has the clock, and records wrong passwords

	mu       sync.Mutex // without it, many right passwords at once would use up the attempts
	attempts attempts
}

// Check reports whether a request has the name and the password. After too many wrong ones from its address, it compares nothing
// and returns how long to wait.
func (b *Basic) Check(r *http.Request) (ok bool, wait time.Duration) {
	user, password, given := r.BasicAuth()
	// A program whose token has expired must not lock out the others on its host.
	isToken := strings.HasPrefix(password, tokenPrefix) && !strings.HasPrefix(b.Password, tokenPrefix)
	if !given || isToken || b.Password == "" {
		return false, 0
	}
	by := ActorOf(r, nil)
	b.mu.Lock()
	defer b.mu.Unlock()
	const onlyByAddress = true // everybody has the same name
	try, wait := b.attempts.take(b.Accounts.Clock(), b.User, by.Address, onlyByAddress)
	if try == nil {
		return false, wait
	}
	if subtle.ConstantTimeCompare([]byte(digest(user+":"+password)), []byte(digest(b.User+":"+b.Password))) != 1 {
		b.Accounts.failed("", by)
		return false, 0
	}
	try.right()
	return true, 0
}
