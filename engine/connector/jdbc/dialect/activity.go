package dialect

import "time"

// Activity is what a server reveals about the transactions that may still commit rows.
type Activity struct {
	Now     time.Time // by the server's clock
	Oldest  time.Time // no visible transaction began earlier; zero if none is open
	Session string    // names the session of that transaction, without its SQL
	Hidden  string    // why other transactions may be open; "" if all are visible
}

// Note adds an open transaction.
func (a *Activity) Note(session string, began time.Time) {
	if a.Oldest.IsZero() || began.Before(a.Oldest) {
		a.Oldest = began
		a.Session = session
	}
}
