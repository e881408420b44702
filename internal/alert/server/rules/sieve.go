package rules

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/discard"
	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// sieveTime bounds the work for one batch, so that slow patterns cannot stall intake. The rest is stored.
const sieveTime = 200 * time.Millisecond

// Sieve applies the rules with discard to batches on their way into the log. After any failure,
// a batch is stored whole. It is safe for concurrent use.
type Sieve struct {
	env     task.Env
	replica *task.Replica
	needed  *task.View[bool]
	view    *task.View[*eventrule.Config]

	mu     sync.Mutex // guards what follows
	config *eventrule.Config
	rules  eventrule.Sieve
}

// NewSieve returns the sieve of a replica. It compiles nothing until a rule discards.
func NewSieve(env task.Env, replica *task.Replica) *Sieve {
	each := task.WatchEach(eventrule.Rules.Class, func(d record.Doc) (bool, error) {
		var r eventrule.Rule
		err := json.Unmarshal(d.Value, &r)
		return r.Discard && !r.Disabled, err
	})
	needed := task.Watch(func(ctx context.Context, r *task.Replica, _ bool) (bool, error) {
		discards, err := each.Get(ctx, r)
		return slices.Contains(discards, true), err
	}, each)
	return &Sieve{env: env, replica: replica, needed: needed, view: watchConfig()}
}

// Apply replaces the bodies that a rule discards with one for each such rule. The copies keep their numbers.
func (s *Sieve) Apply(ctx context.Context, b *command.TrapBatch) {
	if len(b.Copies) == 0 {
		return
	}
	var rules []string
	err := s.env.Guard.Recover("discarding rules", func() (err error) {
		rules, err = s.decide(ctx, b)
		return err
	})
	switch {
	case err != nil && ctx.Err() == nil:
		s.env.Log.Warn("rules cannot discard, so a batch is stored whole", "err", err)
	case slices.ContainsFunc(rules, func(rule string) bool { return rule != "" }):
		replaceBodies(b, rules)
	}
}

// decide returns the rule that discards each body, or "". It returns nil if no rule discards.
func (s *Sieve) decide(ctx context.Context, b *command.TrapBatch) ([]string, error) {
	if needed, err := s.needed.Get(ctx, s.replica); err != nil || !needed {
		return nil, err
	}
	config, err := s.view.Get(ctx, s.replica)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if config != s.config {
		if err := s.rules.Update(*config); err != nil {
			return nil, err
		}
		s.config = config
	}
	rules, tried, start := make([]string, len(b.Bodies)), make([]bool, len(b.Bodies)), time.Now()
	var fields futago.SyslogFields
	for _, c := range b.Copies {
		if tried[c.Body] || time.Since(start) > sieveTime {
			continue
		}
		tried[c.Body] = true
		if t, err := command.BorrowTrap(b.Bodies[c.Body].Trap, &fields); err == nil {
			rules[c.Body] = s.rules.Discards(&t, time.Unix(0, c.At))
		}
	}
	return rules, nil
}

func replaceBodies(b *command.TrapBatch, rules []string) {
	moved, ofRule := make([]uint32, len(b.Bodies)), map[string]uint32{}
	bodies, claims := b.Bodies[:0], b.Block.Claims[:0]
	for i, rule := range rules {
		if index, known := ofRule[rule]; known {
			moved[i] = index
			continue
		}
		moved[i] = uint32(len(bodies))
		body, claim := b.Bodies[i], trapblock.Claim{}
		if rule != "" {
			body, ofRule[rule] = command.Body{Key: discard.Key(rule), Kind: discard.Kind}, moved[i]
		} else if len(b.Block.Claims) > 0 {
			claim = b.Block.Claims[i]
		}
		bodies = append(bodies, body)
		if len(b.Block.Claims) > 0 {
			claims = append(claims, claim)
		}
	}
	clear(b.Bodies[len(bodies):])
	b.Bodies, b.Block.Claims = bodies, claims
	for i := range b.Copies {
		b.Copies[i].Body = moved[b.Copies[i].Body]
	}
}
