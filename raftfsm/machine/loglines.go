package machine

import (
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// recordEvent stores an event of a batch. A log record becomes a custom event of its node.
// It needs no deduplication, because the batch also moves its agent's cursor.
func (t *transaction) recordEvent(at time.Time, e record.Event) error {
	if e.Line == nil {
		_, err := t.internal(at, futago.InternalField{Topic: e.Topic}, e.Severity, e.Message)
		return err
	}
	m, trap := t.m, futago.Trap{
		Kind: futago.KindCustomTrap, Transport: futago.TransportHTTPS, Severity: e.Severity, Parsed: true, Charset: "utf-8",
		Host: string(e.Line.Node), Message: e.Message, Truncated: e.Line.Truncated,
		Custom: &futago.CustomFields{FacilityID: string(e.Line.Node), Timestamp: e.Line.ReadAt, Type: "STRING", Key: e.Topic, Msg: e.Line.File},
	}
	rows := []store.EventRow{{
		ID: m.applied.NextEvent, At: at.UnixNano(), Kind: trap.Kind, Severity: e.Severity, Reason: futago.ReasonInternal, Window: true,
		Key:  futago.NewKey(trap.Kind, netip.Addr{}, []byte(e.Line.Node), []byte(e.Topic), []byte(e.Message)),
		Trap: command.AppendTrap(nil, &trap),
	}}
	m.applied.NextEvent++
	m.counters.Events++
	m.buf = appendEvent(m.buf, &rows[0])
	return t.tx.InsertEvents(rows)
}
