package hdfs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"github.com/colinmarc/hdfs/v2"

	"seikan/storage"
	"seikan/storage/transfer"
)

// refusal is an exception of a NameNode without its stack trace.
type refusal struct {
	remote hdfs.Error
	err    error
}

func (e refusal) Unwrap() error { return e.err }

func (e refusal) Error() string {
	message, _, _ := strings.Cut(e.remote.Message(), "\n")
	exception := e.remote.Exception()
	return exception[strings.LastIndexByte(exception, '.')+1:] + ": " + message
}

// notExist reports whether an error means that there is no object with this name: it is free, or
// its parent is an object.
func notExist(err error) bool {
	var e hdfs.Error
	return errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || (errors.As(err, &e) && strings.HasSuffix(e.Exception(), ".ParentNotDirectoryException"))
}

// fail wraps an error with the operation and a hint. nil stays nil.
func (s *Store) fail(ctx context.Context, op, name string, err error) error {
	if err == nil {
		return nil
	}
	e := &storage.Error{Op: op, Path: s.String(), Err: err}
	if name != "" {
		e.Path += "/" + name
	}
	if cerr := ctx.Err(); cerr != nil {
		if !errors.Is(err, cerr) {
			e.Err = fmt.Errorf("%w: %w", cerr, err)
		}
		if op == "open" && errors.Is(cerr, context.DeadlineExceeded) { // such as a web server, which waits for the end of a line
			e.Hint = fmt.Sprintf("check %s (%s): nothing answers there; it must be the RPC port of a NameNode", keyFS, strings.Join(s.c.Addresses, ", "))
		}
		return e
	}
	writing := op == "put" || op == "create"
	var login *loginError
	var remote hdfs.Error
	if errors.As(err, &remote) {
		e.Err = refusal{remote, err}
	}
	switch {
	case errors.As(err, &login):
		e.Hint = fmt.Sprintf("check %s %s, %s %s and %s %s, and the clock of this machine", keyPrincipal, s.c.Principal, keyKeytab, s.c.Keytab, keyKrb5, s.c.Krb5)
	case writing && (errors.Is(err, syscall.EISDIR) || notExist(err)):
		e.Hint = "a file and a directory cannot have the same name; choose another name"
	case notExist(err) && !writing && op != "open":
		e.Err = storage.ErrNotExist
	case op == "create" && errors.Is(err, os.ErrExist):
		e.Err = storage.ErrExist
	case errors.Is(err, os.ErrPermission) || (remote != nil && strings.HasSuffix(remote.Exception(), ".AccessControlException")):
		e.Hint = fmt.Sprintf("let the user %s read and write %s, or change namespace or %s", s.who(), s.c.Root, s.whoKey())
	case remote != nil:
		e.Hint = remoteHint(remote)
	case strings.Contains(err.Error(), "no available namenodes") || op == "open":
		e.Hint = s.unreachable(err)
	case connectionLost(err):
		e.Hint = fmt.Sprintf("the NameNode or a DataNode does not respond: check that it is running and reachable from this machine; %sdfs.client.use.datanode.hostname may have to be true", hadoopPrefix)
	}
	return e
}

func (s *Store) who() string {
	if s.c.Principal != "" {
		return s.c.Principal
	}
	if s.client != nil {
		return s.client.User()
	}
	return "of this process"
}

func (s *Store) whoKey() string {
	if s.c.Principal != "" {
		return keyPrincipal
	}
	return keyUser
}

func remoteHint(e hdfs.Error) string {
	switch exception := e.Exception()[strings.LastIndexByte(e.Exception(), '.')+1:]; exception {
	case "SafeModeException":
		return "the NameNode is in safe mode; wait, or check why it does not leave it"
	case "DSQuotaExceededException", "NSQuotaExceededException", "QuotaByStorageTypeExceededException":
		return "the quota of the directory is full; raise it or free up space"
	case "StandbyException":
		return "no NameNode is active"
	}
	if strings.Contains(e.Message(), "could only be written to 0 of") {
		return "no DataNode accepts the block: they are offline, full, or not reachable from the NameNode"
	}
	return ""
}

func (s *Store) unreachable(err error) string {
	where := keyFS + " (" + strings.Join(s.c.Addresses, ", ") + ")"
	text := err.Error()
	switch {
	case strings.Contains(text, "StandbyException"):
		return "no NameNode of " + where + " is active"
	case strings.Contains(text, "SASL") || strings.Contains(text, "SIMPLE authentication is not enabled"):
		return fmt.Sprintf("the NameNode requires Kerberos or rejects the ticket: check %s, %s and %s", keyPrincipal, keyKeytab, keyNameService)
	case strings.Contains(text, "connection refused"):
		return "check " + where + ": connection refused"
	case strings.Contains(text, "no such host"):
		return "check " + where + ": DNS has no address for the host"
	}
	if why := transfer.Unreachable(err); why != "" {
		return "check " + where + ": " + why
	}
	return fmt.Sprintf("check %s: it must be the RPC port of a NameNode, which may require Kerberos (%s, %s)", where, keyPrincipal, keyKeytab)
}
