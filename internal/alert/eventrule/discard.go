package eventrule

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/event/discard"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/text/compiled"
)

// DiscardsPath is the REST path of the counts of discarded messages.
const DiscardsPath = "/api/v1/rule-discards"

// DiscardCount is how many messages a rule has discarded.
type DiscardCount struct {
	Rule  string `json:"rule"`
	Count uint64 `json:"count" doc:"The messages since the rule got discard, at the manager that has received more of them."`
}

// DiscardCounts returns the count of each rule with discard.
func DiscardCounts(ctx context.Context, r record.Reader) ([]DiscardCount, error) {
	rules, err := Rules.Records().Scan(ctx, r, record.Range{Containing: `"discard"`})
	if err != nil {
		return nil, err
	}
	list := []DiscardCount{}
	for _, rule := range rules {
		if !rule.Discard {
			continue
		}
		count, _, err := discard.Counts.Get(ctx, r, discard.Key(rule.Name).String())
		if err != nil {
			return nil, err
		}
		list = append(list, DiscardCount{rule.Name, slices.Max(count.Copies[:])})
	}
	return list, nil
}

// Sieve decides which messages are not stored. It is for one goroutine.
type Sieve struct {
	discarding, all *Set
	allowance       compiled.Allowance
}

// Update applies another configuration.
func (s *Sieve) Update(c Config) error {
	if s.all == nil {
		s.discarding, s.all = new(Set), new(Set)
	}
	c.discardsLast = true // a name must not decide that a message is lost
	all, err := s.all.Update(c)
	if err != nil {
		return err
	}
	c.Rules = slices.DeleteFunc(slices.Clone(c.Rules), func(r *Compiled) bool { return !r.Discard })
	discarding, err := s.discarding.Update(c)
	if err != nil {
		return err
	}
	s.discarding, s.all = discarding, all
	return nil
}

// Discards returns the rule that discards a message, or "". A message is kept if any rule has a use
// for it, or could not be tried on it.
func (s *Sieve) Discards(t *futago.Trap, at time.Time) (rule string) {
	o := Occurrence{Event: math.MaxUint64, Trap: t, At: at, Count: 1}
	hits := s.discarding.Match(o, &s.allowance)
	if hits != nil && len(s.all.rules) > len(s.discarding.rules) {
		hits = s.all.Match(o, &s.allowance)
	}
	if len(s.allowance.TakeSkipped()) > 0 || !s.all.discards(t, hits) {
		return ""
	}
	return hits[slices.IndexFunc(hits, func(h Hit) bool { return h.rule.Discard })].Name
}

// discards reports whether all hits of a message are those of muting rules, and one discards it for each of its nodes.
func (s *Set) discards(t *futago.Trap, hits []Hit) bool {
	var nodes []string
	for i := range hits {
		switch h := &hits[i]; {
		case !h.rule.mutes():
			return false
		case h.rule.Discard && !slices.Contains(nodes, h.Node):
			nodes = append(nodes, h.Node)
		}
	}
	received := t.Source.IsValid() // a log record and Futago's own events pass no receiver
	return received && len(nodes) > 0 && len(nodes) >= len(s.config.Nodes.Trap(t))
}
