package pairing

import (
	"encoding/binary"
	"net/netip"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/raftfsm/command"
)

// Claim is what a message says about itself. How it is computed is part of cluster version 2.
type Claim struct {
	// content covers the decoded message without its address, stamp and counters.
	content futago.Key
	host    uint64
	stamp   int64 // timestamp or uptime in nanoseconds; 0 without one
	flags   byte
}

const (
	uniqueStamp = 1 << iota // a later occurrence cannot have the same stamp
	hasCounter              // the key covers a counter that differs between destinations
)

const (
	// bootTime is the uptime below which each restart of a device may repeat a stamp.
	bootTime = 5 * time.Minute
	// A stub starts with 0, which is not a valid version of an encoded trap.
	stubSize = 34
)

var order = binary.LittleEndian

// Stub returns what stands in the log for an encoded trap that is expected to pair.
func Stub(trap []byte) []byte {
	c, _ := ClaimOf(trap)
	b := append(make([]byte, 0, stubSize), 0, c.flags)
	b = append(b, c.content[:]...)
	return order.AppendUint64(order.AppendUint64(b, c.host), uint64(c.stamp))
}

// ClaimOf reads an encoded trap or a stub. Only a complete trap can create an event.
func ClaimOf(b []byte) (c Claim, complete bool) {
	if len(b) == stubSize && b[0] == 0 {
		return Claim{futago.Key(b[2:]), order.Uint64(b[18:]), int64(order.Uint64(b[26:])), b[1]}, false
	}
	t, err := command.DecodeTrap(b)
	if err != nil {
		return Claim{content: digest(b)}, len(b) > 0
	}
	host := t.Host
	if host != "" && host == t.Source.Addr().String() {
		host = ""
	}
	text := make([]byte, 0, 512)
	switch {
	case t.Syslog != nil:
		text = appendFields(c.readSyslog(text, t.Syslog), t.Message)
	case t.SNMP != nil:
		s := t.SNMP
		if c.stamp = int64(s.Uptime) * int64(10*time.Millisecond); c.stamp >= int64(bootTime) {
			c.flags |= uniqueStamp
		}
		text = appendFields(text, s.Version, s.Community, s.User, s.ContextName, t.Message)
	case t.Custom != nil:
		c.setTime(t.Custom.Timestamp)
		host, text = t.Custom.FacilityID, t.Raw
	default:
		text = t.Raw
	}
	c.content, c.host = digest(text), mix(uint64(t.Kind), host)
	return c, true
}

func (c *Claim) setTime(t time.Time) {
	if t.Unix() > 0 && t.Unix() < 1<<33 {
		c.stamp, c.flags = t.UnixNano(), c.flags|uniqueStamp
	}
}

func (c *Claim) readSyslog(text []byte, s *futago.SyslogFields) []byte {
	c.setTime(s.Timestamp)
	text = appendFields(text, s.App, s.ProcID, s.MsgID)
	for _, e := range s.StructuredData {
		text = appendFields(text, e.ID)
		for _, p := range e.Params {
			if e.ID == "meta" && p.Name == "sequenceId" { // RFC 5424 section 7.3.1
				c.flags |= hasCounter
			} else {
				text = appendFields(text, p.Name, p.Value)
			}
		}
	}
	return text
}

// Message identifies an occurrence.
type Message struct {
	identity futago.Key
	sender   uint64
	stamp    int64
	unique   bool
}

// Message combines a claim with its body. node is the sender's node if that has several
// addresses. Otherwise the key is preferred, because it does not depend on character sets.
func (c Claim) Message(b *command.Body, node futago.FacilityID) Message {
	from := string(node)
	if node == "" {
		from = string(b.Source.AsSlice())
	}
	m := Message{identity: b.Key, sender: mix(c.host, from), stamp: c.stamp, unique: c.flags&uniqueStamp != 0}
	if node != "" || c.flags&hasCounter != 0 {
		m.identity = digest(append(order.AppendUint64(c.content[:], c.host), from...))
	}
	m.identity[len(m.identity)-1] ^= byte(b.Severity)
	return m
}

func digest(b []byte) futago.Key { return futago.NewKey(0, netip.Addr{}, b) }

func appendFields(b []byte, fields ...string) []byte {
	for _, f := range fields {
		b = append(binary.AppendUvarint(b, uint64(len(f))), f...)
	}
	return b
}

// mix continues an FNV-1a hash.
func mix(h uint64, s string) uint64 {
	const prime = 1099511628211
	h *= prime
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * prime
	}
	return h
}
