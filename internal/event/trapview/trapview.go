// Package trapview renders traps for lists and patterns.
package trapview

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Refused reports whether an SNMP message came without an accepted community or user.
func Refused(t *futago.Trap) bool { return t.Refused || refusedByOlderRelease(t) }

// Line returns the message with its syslog tag, as in "smartd[7]: disk failed". The message
// ID and structured data stand in for an empty message.
func Line(t *futago.Trap) string {
	s := t.Syslog
	if s == nil {
		return t.Message
	}
	tag, text := s.App, t.Message
	if text == "" {
		text = structured(s)
	}
	if s.ProcID != "" {
		tag += "[" + s.ProcID + "]"
	}
	if s.App == "" || strings.HasPrefix(text, tag+":") || strings.Contains(text, tag+"\t") || tag[0] == '%' && strings.Contains(text, tag) {
		return text
	}
	return tag + ": " + strings.TrimPrefix(text, " ") // rsyslog keeps the space after the tag
}

// Unpadded returns the message without the space after the tag, which rsyslog keeps in RFC 5424.
func Unpadded(t *futago.Trap) string {
	if t.Syslog == nil {
		return t.Message
	}
	return strings.TrimPrefix(t.Message, " ")
}

func structured(s *futago.SyslogFields) string {
	var b strings.Builder
	b.WriteString(s.MsgID)
	for _, e := range s.StructuredData {
		b.WriteString(" [" + e.ID)
		for _, p := range e.Params {
			b.WriteString(" " + p.Name + `="` + p.Value + `"`)
		}
		b.WriteByte(']')
	}
	return strings.TrimPrefix(b.String(), " ")
}

// Marked is Line with a mark in front of a refused trap.
func Marked(t *futago.Trap) string {
	if Refused(t) {
		return "[refused] " + t.Message
	}
	return Line(t)
}

// usualDelay is the most that delivery and the difference of two clocks normally add to a sender's time.
const usualDelay = 5 * time.Second

// SenderTime returns the time that a message states, or zero.
func SenderTime(t *futago.Trap) time.Time {
	switch {
	case t.Syslog != nil:
		return t.Syslog.Timestamp
	case t.Custom != nil:
		return t.Custom.Timestamp
	}
	return time.Time{}
}

// DifferingTime returns the sender's time if it differs from the arrival, and otherwise zero.
func DifferingTime(t *futago.Trap, arrival time.Time) time.Time {
	at := SenderTime(t)
	if arrival.Sub(at).Abs() <= usualDelay {
		return time.Time{}
	}
	return at
}

// refusedByOlderRelease recognises what releases without the flag wrote. The prefixes are
// theirs and never change.
func refusedByOlderRelease(t *futago.Trap) bool {
	return t.Kind == futago.KindSNMPTrap &&
		(strings.HasPrefix(t.Problem, `community "`) || !t.Parsed && strings.HasPrefix(t.Message, "SNMPv3 message not accepted"))
}
