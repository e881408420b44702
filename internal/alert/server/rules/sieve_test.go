package rules

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

func TestDiscardedMessagesAreCountedAndNotStored(t *testing.T) {
	r := newRig(t)
	r.Set(eventrule.Rules, `{"name":"chatter","discard":true,"event":{"pattern":"deny"}}`)
	r.Set(eventrule.Rules, `{"name":"quiet","ignore":true,"event":{"pattern":"debug"}}`)
	r.Set(eventrule.Rules, `{"name":"attack","order":-1,"event":{"pattern":"root"},"clear":{"pattern":"calm"}}`)
	messages, kept := []string{"deny root", "deny calm", "debug"}, 3
	for i := range 60 { // enough for a frame
		messages, kept = append(messages, fmt.Sprint("deny ", i), fmt.Sprint("allow ", i)), kept+1
	}
	sieve, from := NewSieve(task.Env{}, r.Replica()), netip.MustParseAddrPort("192.0.2.1:1")
	for _, member := range []futago.MemberID{futago.MemberA, futago.MemberB, futago.MemberA} { // the last is a retry
		b := command.TrapBatch{Member: member, Spool: command.ID{1}, First: 1}
		for i, text := range messages {
			body := command.AppendTrap(nil, &futago.Trap{Kind: futago.KindSyslog, Source: from, Message: text})
			b.Bodies = append(b.Bodies, command.Body{Key: futago.NewKey(futago.KindSyslog, from.Addr(), body), Kind: futago.KindSyslog, Source: from.Addr(), Trap: body})
			b.Copies = append(b.Copies, command.Copy{Body: uint32(i), At: r.Clock.UnixNano()})
		}
		pairing.AddClaims(&b)
		sieve.Apply(t.Context(), &b)
		pairing.Frame(&b)
		data, err := command.Encode(&b)
		r.Must(err)
		r.Must(r.Commit(data))
	}
	page, err := r.Replica().Store.Events(t.Context(), futago.EventQuery{Kinds: []futago.Kind{futago.KindSyslog}, Limit: futago.MaxPage})
	r.Must(err)
	if len(page.Events) != kept || slices.ContainsFunc(page.Events, func(e futago.Event) bool { return e.Copies != 2 }) {
		t.Errorf("got %d events, want %d with two copies each", len(page.Events), kept)
	}
	wantCount := func(n uint64) {
		t.Helper()
		counts, err := eventrule.DiscardCounts(t.Context(), r.Records())
		if err != nil || !slices.Equal(counts, []eventrule.DiscardCount{{Rule: "chatter", Count: n}}) {
			t.Errorf("got %v, %v, want %d", counts, err, n)
		}
	}
	wantCount(60)
	r.Remove(eventrule.Rules, "chatter")
	r.Set(eventrule.Rules, `{"name":"chatter","discard":true,"event":{"pattern":"deny"}}`)
	wantCount(0)
}
