// Package trapblock has the forms in which traps travel and rest from cluster version 3 on:
// a claim for each trap, which is all that apply reads, and one compressed frame of bodies.
package trapblock

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Claim is what a message says about itself. How it is computed is part of cluster version 2.
type Claim struct {
	// Content covers the decoded message without its address, stamp and counters.
	Content futago.Key
	Host    uint64
	Stamp   int64 // timestamp or uptime in nanoseconds; 0 without one
	Flags   byte
	// Recipe yields the trap's key. Deduplication does not use it.
	Recipe Recipe
	// Framed says that the trap is the next one in its batch's frame.
	Framed bool
}

// The flags of a claim.
const (
	UniqueStamp = 1 << iota // a later occurrence cannot have the same stamp
	HasCounter              // the key covers a counter that differs between destinations
)

// bootTime is the uptime below which each restart of a device may repeat a stamp.
const bootTime = 5 * time.Minute

// ClaimOf returns the claim of a trap, without a recipe.
func ClaimOf(t *futago.Trap) (c Claim) {
	host := t.Host
	if namesAddress(host, t.Source.Addr()) {
		host = ""
	}
	text := make([]byte, 0, 512)
	switch {
	case t.Syslog != nil:
		text = appendFields(c.readSyslog(text, t.Syslog), t.Message)
	case t.SNMP != nil:
		s := t.SNMP
		c.Stamp = int64(s.Uptime) * int64(10*time.Millisecond)
		if c.Stamp >= int64(bootTime) {
			c.Flags |= UniqueStamp
		}
		text = appendFields(text, s.Version, s.Community, s.User, s.ContextName, t.Message)
	case t.Custom != nil:
		c.setTime(t.Custom.Timestamp)
		host, text = t.Custom.FacilityID, t.Raw
	default:
		text = t.Raw
	}
	c.Content, c.Host = Digest(text), Mix(uint64(t.Kind), host)
	return c
}

// LoggedClaimOf returns the claim that a log entry carries from cluster version 3 on, with the
// recipe of its key. It also leaves out a Cisco counter that is still part of the message.
func LoggedClaimOf(t *futago.Trap, recipe Recipe) (c Claim) {
	rest := strings.TrimLeft(t.Message, "0123456789")
	if s := t.Syslog; s != nil && len(rest) < len(t.Message) && s.Sequence == "" && strings.HasPrefix(rest, ": ") && strings.HasPrefix(s.App, "%") {
		uncounted := *t
		uncounted.Message = rest
		c = ClaimOf(&uncounted)
		c.Flags |= HasCounter
	} else {
		c = ClaimOf(t)
	}
	c.Recipe = recipe
	return c
}

func namesAddress(host string, a netip.Addr) bool {
	plausible := host != "" && (host[0] <= '9' || strings.Contains(host, ":") || !a.IsValid())
	return plausible && host == a.String()
}

func (c *Claim) setTime(t time.Time) {
	if t.Unix() > 0 && t.Unix() < 1<<33 {
		c.Stamp, c.Flags = t.UnixNano(), c.Flags|UniqueStamp
	}
}

func (c *Claim) readSyslog(text []byte, s *futago.SyslogFields) []byte {
	c.setTime(s.Timestamp)
	text = appendFields(text, s.App, s.ProcID, s.MsgID)
	for _, e := range s.StructuredData {
		text = appendFields(text, e.ID)
		for _, p := range e.Params {
			if e.ID == "meta" && p.Name == "sequenceId" { // RFC 5424 section 7.3.1
				c.Flags |= HasCounter
			} else {
				text = appendFields(text, p.Name, p.Value)
			}
		}
	}
	return text
}

// Digest is the hash of a claim's content.
func Digest(b []byte) futago.Key { return futago.NewKey(0, netip.Addr{}, b) }

func appendFields(b []byte, fields ...string) []byte {
	for _, f := range fields {
		b = append(binary.AppendUvarint(b, uint64(len(f))), f...)
	}
	return b
}

// Mix continues an FNV-1a hash.
func Mix(h uint64, s string) uint64 {
	const prime = 1099511628211
	h *= prime
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * prime
	}
	return h
}
