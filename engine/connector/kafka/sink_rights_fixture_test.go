package kafka

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// right is a right on the topic of a test, or on the transactional IDs or groups with its name as prefix.
type right struct {
	operation kmsg.ACLOperation
	on        string
}

func (r right) String() string { return fmt.Sprint(r.operation, " on ", r.on) }

// acl returns the rights of the user without any others.
func (r right) acl(e map[string]string, name string) *kadm.ACLBuilder {
	b := kadm.NewACLs().Allow("User:" + e["KAFKA_GUEST"]).AllowHosts("*").Operations(r.operation)
	switch r.on {
	case "topic":
		return b.Topics(name).ResourcePatternType(kadm.ACLPatternLiteral)
	case "group":
		return b.Groups(name).ResourcePatternType(kadm.ACLPatternPrefixed)
	}
	return b.TransactionalIDs(name).ResourcePatternType(kadm.ACLPatternPrefixed)
}
