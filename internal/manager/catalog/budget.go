package catalog

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

const (
	// memoryShare is the part of a manager's memory that configuration may take, as a divisor.
	memoryShare = 4
	// At about 10 ns a step, maxEventSteps is a tenth of a second for a message of 100 characters.
	maxEventSteps = 100_000
	// maxAlertSteps is a few milliseconds for each new alert.
	maxAlertSteps = 100_000
	// silenceReserve is the memory that silences may take even above the budget, because they cannot wait.
	silenceReserve = 256 << 10
	// firstPatience replaces scanPatience while there is no previous result to return.
	firstPatience = 2 * time.Second
)

// Budget limits what all configuration together takes from a leader. Only changes are
// checked: what is stored always loads.
type Budget struct {
	ledger *ledger
	own    int64
	// peer is the other manager's memory as last reported, or 0.
	peer atomic.Int64
	last atomic.Pointer[futago.Budget]
}

// NewBudget returns the budget of a manager with so many bytes of memory.
func NewBudget(memory int64) *Budget { return &Budget{ledger: newLedger(), own: memory} }

// SetPeer notes the memory of the other manager, which must be able to take over.
func (b *Budget) SetPeer(memory int64) { b.peer.Store(memory) }

// Memory returns the memory of the smaller manager, in bytes.
func (b *Budget) Memory() int64 {
	if peer := b.peer.Load(); peer > 0 {
		return min(b.own, peer)
	}
	return b.own
}

// use adds up the ledger, with the totals of some kinds replaced.
func (b *Budget) use(x *node.Index, facilities facilityCost, replaced map[resource.Kind]totals) futago.Budget {
	u := futago.Budget{
		Memory: futago.Allowance{Limit: b.Memory() / memoryShare}, Pairs: futago.Allowance{Limit: monitoring.MaxPairs},
		EventSteps: futago.Allowance{Limit: maxEventSteps}, AlertSteps: futago.Allowance{Limit: maxAlertSteps},
		MemoryByKind: map[string]int64{},
	}
	charge := func(k resource.Kind, bytes int64) {
		u.Memory.Used += bytes
		if bytes > 0 {
			u.MemoryByKind[k.Describe().Plural] += bytes
		}
	}
	charge(kinds.Nodes, facilities.nodes)
	charge(kinds.Scopes, facilities.scopes)
	for k, a := range b.ledger.accounts {
		t, changes := replaced[k]
		if !changes {
			t = a.totals
		}
		for s, objects := range t.spreads {
			nodes := int64(x.Count(s.On))
			if !s.Shared {
				nodes *= objects
			}
			t.bytes += nodes * s.Bytes
			if s.Pair {
				u.Pairs.Used += nodes
			}
		}
		charge(k, t.bytes)
		u.EventSteps.Used += t.eventSteps
		u.AlertSteps.Used += t.alertSteps
	}
	return u
}

// Use returns the budget and what the stored configuration uses of it. If that is not known
// before ctx is done, it returns the previous result, or nil.
func (b *Budget) Use(ctx context.Context, r *task.Replica) *futago.Budget {
	select {
	case b.ledger.lock <- struct{}{}:
	default: // a change is in progress, and will update it
		return b.last.Load()
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer b.ledger.lock.Unlock()
		if x, err := b.ledger.refresh(context.WithoutCancel(ctx), r); err == nil {
			b.last.Store(new(b.use(x, b.ledger.facilities, nil)))
		}
	}()
	patience := scanPatience
	if b.last.Load() == nil {
		patience = firstPatience
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	select {
	case <-done:
	case <-ctx.Done():
	}
	return b.last.Load()
}

// spend calls commit unless the plan raises a cost that ends above its limit. A nil Budget has no limits.
func (b *Budget) spend(ctx context.Context, r *task.Replica, request *resource.Request, p plan, commit func() error) error {
	if b == nil || p.removal {
		return commit()
	}
	l := b.ledger
	l.lock.Lock()
	defer l.lock.Unlock()
	x, err := l.refresh(ctx, r)
	if err != nil {
		return err
	}
	d, err := l.draft(x, p)
	if err != nil {
		return err
	}
	after := b.use(d.nodes, d.facilities, d.totals)
	if request.Limited || len(Exceeded(&after)) > 0 {
		before := b.use(x, l.facilities, nil)
		b.last.Store(&before)
		if err := refusal(&before, &after, request); err != nil {
			return err
		}
	}
	if err = commit(); err == nil && !p.dryRun {
		l.accept(d)
		b.last.Store(&after)
	}
	return err
}

func refusal(before, after *futago.Budget, request *resource.Request) error {
	allowed := *before
	if silences := alert.Silences.Plural; after.MemoryByKind[silences] <= request.Usable(silenceReserve) {
		allowed.Memory.Used += max(0, after.MemoryByKind[silences]-before.MemoryByKind[silences])
	}
	was := measures(&allowed)
	for i, m := range measures(after) {
		switch {
		case m.Used <= was[i].Used:
		case m.Used > m.Limit:
			return futago.Errorf(futago.CodeInvalid, "after this change, %s", m.excess).WithAction("%s", m.action)
		case m.Used > request.Usable(m.Limit):
			return futago.Errorf(futago.CodeInvalid, "after this change, %s; a limited role cannot use the last fifth of that", m.excess).
				WithAction("ask an administrator, or %s", m.action)
		}
	}
	return nil
}

// measure is one limit of a budget, with the words for exceeding it.
type measure struct {
	futago.Allowance
	excess, action string
}

func measures(u *futago.Budget) []measure {
	largest := ""
	for kind, bytes := range u.MemoryByKind {
		if most := u.MemoryByKind[largest]; bytes > most || bytes == most && kind < largest {
			largest = kind
		}
	}
	mib := func(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }
	return []measure{
		{
			u.Pairs, fmt.Sprintf("there are %d pairs of monitor and node, and the limit is %d", u.Pairs.Used, u.Pairs.Limit),
			"disable or remove monitors, or give them smaller scopes",
		},
		{
			u.Memory, fmt.Sprintf("the configuration needs %d MiB of memory, %d MiB of it for %s, and its budget is %d MiB, a quarter of the smaller manager's memory",
				mib(u.Memory.Used), mib(u.MemoryByKind[largest]), largest, u.Memory.Limit>>20),
			"remove or simplify objects, or give both managers more memory",
		},
		{
			u.EventSteps, fmt.Sprintf("the patterns that are tried on every event need %d steps for each character, and their budget is %d", u.EventSteps.Used, u.EventSteps.Limit),
			"give rules a tag, a trap or a literal of three characters, or simplify the patterns of rules and triggers",
		},
		{
			u.AlertSteps, fmt.Sprintf("routes, silences and dependencies need %d comparisons for each alert, and their budget is %d", u.AlertSteps.Used, u.AlertSteps.Limit),
			"shorten their lists of alerts, keys, units, variables and exclusions",
		},
	}
}

// Exceeded describes the limits that the configuration is above.
func Exceeded(u *futago.Budget) (lines []string) {
	if u == nil {
		return nil
	}
	for _, m := range slices.DeleteFunc(measures(u), func(m measure) bool { return m.Used <= m.Limit }) {
		lines = append(lines, m.excess+": "+m.action)
	}
	return lines
}
