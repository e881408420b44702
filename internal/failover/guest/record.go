package guest

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/futago/futago/internal/futago"
)

// Tag is the tag of all events that records become.
const Tag = "guest-probe"

// MaxText is the length of a record's text, in bytes.
const MaxText = 2000

// Record is one occurrence that a probe has seen.
type Record struct {
	Probe    string          `json:"probe"`
	Severity futago.Severity `json:"severity"`
	Text     string          `json:"text"`
	// PID is set for an exit, which may reach the host on two paths.
	PID int `json:"pid,omitempty"`
}

// signals are those whose numbers are the same on all common architectures.
var signals = [...]string{1: "HUP", 2: "INT", 3: "QUIT", 4: "ILL", 5: "TRAP", 6: "ABRT", 7: "BUS", 8: "FPE", 9: "KILL", 11: "SEGV", 13: "PIPE", 14: "ALRM", 15: "TERM"}

// Exit returns the record of an exit. The status is that of wait(2), or negative if unknown.
func Exit(probe, name string, pid, status int) Record {
	r := Record{Probe: probe, PID: pid, Severity: futago.SeverityWarning, Text: fmt.Sprintf("process %s (pid %d) ", name, pid)}
	switch signal := status & 0x7f; {
	case status < 0:
		r.Text += "exited"
	case signal != 0:
		r.Severity = futago.SeverityError
		r.Text += fmt.Sprint("was killed by signal ", signal)
		if signal < len(signals) && signals[signal] != "" {
			r.Text += " (SIG" + signals[signal] + ")"
		}
	default:
		r.Text += fmt.Sprint("exited with code ", status>>8&0xff)
		if status == 0 {
			r.Severity = futago.SeverityNotice
		}
	}
	return r
}

// Clean makes a guest's string one line of valid UTF-8 with at most limit bytes.
func Clean(s string, limit int) string {
	s = strings.ToValidUTF8(s, "?")
	if len(s) > limit {
		s = strings.ToValidUTF8(strings.Clone(s[:limit]), "")
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, s)
}
