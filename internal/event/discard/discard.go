// Package discard is how the log says that copies of a spool are counted and not stored.
// The leader decides that, because apply reads no message.
package discard

import (
	"net/netip"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Kind marks the body that stands for the discarded copies of a batch. No receiver creates a
// trap of this kind. The body's key is that of the rule.
const Kind = futago.KindInternal

// Key identifies a rule.
func Key(rule string) futago.Key { return futago.NewKey(Kind, netip.Addr{}, []byte(rule)) }

// Count is what one rule has discarded.
type Count struct {
	Copies [futago.Slots]uint64 `json:"copies"` // by manager
}

// Counts are named by the [Key] of their rule. Apply writes them.
const Counts record.Class[Count] = "discarded copies"
