package trapview

import "github.com/futago/futago/internal/futago"

// LogMonitor returns the name of the monitor that has read an event from a node's log, or "".
// Such a record is stored as a custom trap without a sender, and rules and queries select it as one.
func LogMonitor(t *futago.Trap) string {
	if t.Custom == nil || t.Source.IsValid() {
		return ""
	}
	return t.Custom.Key
}

// Kind names an event's kind in a list. That of a log record includes its monitor, as in "log:app".
func Kind(t *futago.Trap) string {
	if monitor := LogMonitor(t); monitor != "" {
		return "log:" + monitor
	}
	return t.Kind.String()
}
