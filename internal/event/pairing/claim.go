package pairing

import (
	"encoding/binary"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// A stub starts with 0, which is not a valid version of an encoded trap.
const stubSize = 34

var order = binary.LittleEndian

// Stub returns what stands in the log, at cluster version 2, for an encoded trap that is expected to pair.
func Stub(trap []byte) []byte {
	c, _ := ClaimOf(&command.Body{Trap: trap})
	b := append(make([]byte, 0, stubSize), 0, c.Flags)
	b = append(b, c.Content[:]...)
	return order.AppendUint64(order.AppendUint64(b, c.Host), uint64(c.Stamp))
}

// ClaimOf reads a body's encoded trap or stub. Only a complete trap can create an event.
func ClaimOf(body *command.Body) (c trapblock.Claim, complete bool) {
	b := body.Trap
	if len(b) == stubSize && b[0] == 0 {
		return trapblock.Claim{Content: futago.Key(b[2:]), Host: order.Uint64(b[18:]), Stamp: int64(order.Uint64(b[26:])), Flags: b[1]}, false
	}
	t, err := command.DecodeTrap(b)
	if err != nil {
		return trapblock.Claim{Content: trapblock.Digest(b)}, len(b) > 0
	}
	return trapblock.ClaimOf(&t), true
}

// Message identifies an occurrence.
type Message struct {
	identity futago.Key
	sender   uint64
	stamp    int64
	unique   bool
}

// MessageOf combines a claim with its body. node is the sender's node if that has several
// addresses. Otherwise the key is preferred, because it does not depend on character sets.
func MessageOf(c *trapblock.Claim, b *command.Body, node futago.FacilityID) Message {
	from := string(node)
	if node == "" {
		from = string(b.Source.AsSlice())
	}
	m := Message{identity: b.Key, sender: trapblock.Mix(c.Host, from), stamp: c.Stamp, unique: c.Flags&trapblock.UniqueStamp != 0}
	if node != "" || c.Flags&trapblock.HasCounter != 0 {
		m.identity = trapblock.Digest(append(order.AppendUint64(append(make([]byte, 0, 64), c.Content[:]...), c.Host), from...))
	}
	m.identity[len(m.identity)-1] ^= byte(b.Severity)
	return m
}
