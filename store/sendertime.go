package store

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// withValidTime drops a sender's parsed time that JSON cannot represent, because one such event
// would fail every list that has it. The fields of t may be shared, so they are copied.
func withValidTime(t futago.Trap) futago.Trap {
	invalid := func(at time.Time) bool { year := at.Year(); return year < 0 || year > 9999 }
	if t.Syslog != nil && invalid(t.Syslog.Timestamp) {
		t.Syslog = new(*t.Syslog)
		t.Syslog.Timestamp = time.Time{}
	}
	if t.Custom != nil && invalid(t.Custom.Timestamp) {
		t.Custom = new(*t.Custom)
		t.Custom.Timestamp = time.Time{}
	}
	return t
}
