package monitoring

import (
	"context"
	"regexp"
	"slices"
)

// Selection says which discovered items a monitor has on one node.
type Selection struct {
	Include Pattern `json:"include,omitempty"`
	Exclude Pattern `json:"exclude,omitempty"`
	// Keys are the items that overrides enable or disable, whatever the patterns say.
	Keys map[string]bool `json:"keys,omitempty"`
}

type selector struct {
	include, exclude *regexp.Regexp
	keys             map[string]bool
}

func (s Selection) compile() selector {
	return selector{s.Include.Regexp(), s.Exclude.Regexp(), s.Keys}
}

func (s selector) selects(key string) bool {
	if enabled, overridden := s.keys[key]; overridden || key == "" {
		return enabled || key == ""
	}
	return (s.include == nil || s.include.MatchString(key)) && (s.exclude == nil || !s.exclude.MatchString(key))
}

// Select removes the excluded items from a result, in place.
func (s selector) Select(r Result) Result {
	return slices.DeleteFunc(r, func(i Item) bool { return !s.selects(i.Key) })
}

// Selection returns what the policy selects.
func (p *Policy) Selection() Selection { return Selection{p.Include, p.Exclude, p.keys} }

// Selecting keeps excluded items from counting towards [MaxItems]. Smaller results stay whole,
// because patterns apply to the keys that [Result.Bounded] gives.
func (c Checker) Selecting(s Selection) Checker {
	if s.Include == "" && s.Exclude == "" && len(s.Keys) == 0 {
		return c
	}
	selector := s.compile()
	return func(ctx context.Context) Result {
		r := c(ctx)
		if len(r) > MaxItems {
			return selector.Select(r)
		}
		return r
	}
}
