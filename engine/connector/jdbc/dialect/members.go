package dialect

// MemberKind says what an index or a constraint of a table is, in the words of messages. Targets store these texts in CreatedList.
type MemberKind string

// The kinds of members.
const (
	IndexMember      MemberKind = "index"
	CheckMember      MemberKind = "check"
	ForeignKeyMember MemberKind = "foreign key"
)
