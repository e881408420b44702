package replicatest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Client changes replicated state. Its methods belong to the test's goroutine, and those
// without an error result fail the test.
type Client struct {
	testing.TB
	// Replica returns the leader's replica, and Now the leader's time.
	Replica func() *task.Replica
	Now     func() time.Time
	// Commit appends an encoded entry to the log, and returns the state machine's answer.
	Commit func(data []byte) error

	traps uint64 // sent so far
}

// Must fails the test on an error.
func (c *Client) Must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// Records reads the leader's documents.
func (c *Client) Records() record.Reader { return c.Replica().Records() }

// Propose commits a proposal. It has the leader's time unless it has one of its own.
func (c *Client) Propose(p command.Proposal) error {
	h := p.Header()
	h.ID, h.By = task.NewID(), "test"
	if h.At.IsZero() {
		h.At = c.Now().UTC()
	}
	return c.commit(p)
}

func (c *Client) commit(e command.Entry) error {
	data, err := command.Encode(e)
	if err != nil {
		return err
	}
	return c.Commit(data)
}

// write commits a batch, and plans it again if another came first.
func (c *Client) write(plan func(*task.Replica) (record.Batch, error)) error {
	for {
		b, err := plan(c.Replica())
		if err != nil {
			return err
		}
		if err = c.Propose(command.Of(entry.WriteRecords(b))); futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
}

// Write commits the documents and events that fill adds to a batch of the sequence.
func (c *Client) Write(sequence string, fill func(*record.Batch) error) {
	c.Helper()
	c.Must(c.write(func(r *task.Replica) (record.Batch, error) {
		b, err := record.Begin(c.Context(), r.Records(), sequence)
		if err == nil {
			err = fill(&b)
		}
		return b, err
	}))
}

// MarkMigrated records that a step is done, as it is in a new cluster.
func (c *Client) MarkMigrated(step task.Migration) {
	c.Helper()
	c.Write("migration", func(b *record.Batch) error { return record.Migrations.Put(b, step.Name, true) })
}

// Change validates and commits a change of declared objects, as the API does.
func (c *Client) Change(k resource.Kind, change resource.Change) error {
	_, err := c.Editor().Change(c.Context(), k, func(context.Context) (resource.Change, error) { return change, nil })
	return err
}

// Set adds or replaces a declared object, given as formatted JSON.
func (c *Client) Set(k resource.Kind, format string, args ...any) {
	c.Helper()
	c.Must(c.Change(k, resource.Change{Set: []json.RawMessage{fmt.Appendf(nil, format, args...)}}))
}

// Remove removes a declared object.
func (c *Client) Remove(k resource.Kind, name string) {
	c.Helper()
	c.Must(c.Change(k, resource.Change{Remove: name}))
}

// Edit changes nodes and scopes.
func (c *Client) Edit(edit func(*node.Edit) error) {
	c.Helper()
	_, err := c.Editor().ChangeRepository(c.Context(), edit)
	c.Must(err)
}

// AddNodes adds Linux nodes, which are all in the scope "linux".
func (c *Client) AddNodes(ids ...futago.FacilityID) {
	c.Helper()
	c.Edit(func(e *node.Edit) (err error) {
		for i := 0; err == nil && i < len(ids); i++ {
			err = e.PutNode(futago.Node{ID: ids[i], Platform: futago.PlatformLinux})
		}
		return err
	})
}

// RemoveNode removes a node or scope.
func (c *Client) RemoveNode(id futago.FacilityID) {
	c.Helper()
	c.Edit(func(e *node.Edit) error { return e.Remove(id) })
}

// Send delivers one batch of traps from the accepted sender 192.0.2.1 to both managers.
func (c *Client) Send(traps ...futago.Trap) {
	c.Helper()
	at, from := c.Now().UnixNano(), netip.MustParseAddrPort("192.0.2.1:1")
	c.accept(from.Addr())
	b := command.TrapBatch{Spool: command.ID{1}, First: c.traps + 1, Watermark: at, ProposedAt: at}
	for i, t := range traps {
		t.Source = from
		body := command.AppendTrap(nil, &t)
		b.Bodies = append(b.Bodies, command.Body{Key: futago.NewKey(t.Kind, from.Addr(), body), Kind: t.Kind, Source: from.Addr(), Trap: body})
		b.Copies = append(b.Copies, command.Copy{Body: uint32(i), At: at})
	}
	c.traps += uint64(len(traps))
	for _, b.Member = range []futago.MemberID{futago.MemberA, futago.MemberB} {
		c.Must(c.commit(&b))
	}
}

// accept lets the events of a sender start jobs, where the cluster version asks for that.
func (c *Client) accept(sender netip.Addr) {
	c.Helper()
	m, prefix := c.Replica().Machine, netip.PrefixFrom(sender, sender.BitLen())
	settings := *m.Settings()
	if m.Version() < clusterversion.V9 || slices.Contains(settings.AcceptedSenders, prefix) {
		return
	}
	settings.Revision++
	settings.AcceptedSenders = append(slices.Clone(settings.AcceptedSenders), prefix)
	c.Must(c.Propose(&command.PutIntakeSettings{Settings: settings}))
}

// Syslog sends syslog messages.
func (c *Client) Syslog(messages ...string) {
	c.Helper()
	traps := make([]futago.Trap, len(messages))
	for i, text := range messages {
		traps[i] = futago.Trap{Kind: futago.KindSyslog, Transport: futago.TransportUDP, Message: text}
	}
	c.Send(traps...)
}

// Measure sends a numeric custom trap, which becomes a sample.
func (c *Client) Measure(node futago.FacilityID, key string, value float64) {
	c.Helper()
	custom := &futago.CustomFields{FacilityID: string(node), Type: "NUM", Key: key, Msg: fmt.Sprint(value)}
	c.Send(futago.Trap{Kind: futago.KindCustomTrap, Transport: futago.TransportTCP, Message: key + "=" + custom.Msg, Custom: custom})
}
