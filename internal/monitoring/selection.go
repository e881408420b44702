package monitoring

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/text/compiled"
)

// Selection says which discovered items a monitor has on one node.
type Selection struct {
	Include Pattern `json:"include,omitempty"`
	Exclude Pattern `json:"exclude,omitempty"`
	// Keys are the items that overrides enable or disable, whatever the patterns say.
	Keys map[string]bool `json:"keys,omitempty"`
}

// selectTime limits include and exclude for one result.
const selectTime = 2 * time.Second

type selector struct {
	include, exclude *compiled.Pattern
	keys             map[string]bool
	excludeText      string
	// summary is the key of an item that stands for other items. Include selects those items, and not this key.
	summary string
}

func (s Selection) compile() selector {
	return selector{include: s.Include.Regexp(), exclude: s.Exclude.Regexp(), keys: s.Keys, excludeText: string(s.Exclude)}
}

func (s selector) selects(search *compiled.Search, key, longName string) bool {
	if enabled, overridden := s.keys[key]; overridden || key == "" {
		return enabled || key == ""
	}
	name := unnumbered(key) // including a name includes its repetitions
	full := key
	if longName != "" {
		full = longName + key[len(name):]
	}
	matches := func(text string) bool {
		return search.Match(s.include, text) || unnumbered(text) != text && search.Match(s.include, unnumbered(text))
	}
	exempt := s.include == nil || s.keys[name] || key == s.summary
	included := exempt || matches(key) || full != key && matches(full)
	if !included || s.exclude == nil {
		return included
	}
	// Only a pattern that spells out the hash sees it, so that none excludes an item by chance.
	byHash := full != key && strings.Contains(s.excludeText, hashIn(key)) && search.Match(s.exclude, key)
	return !byHash && !search.Match(s.exclude, full)
}

// keeps is selects for callers that must not wait. The item stays if the patterns are too slow,
// or if this leader has not seen its long name.
func (s selector) keeps(brief *compiled.Search, i *itemState) bool {
	key := i.last.Key
	_, overridden := s.keys[key]
	return s.selects(brief, key, i.longName) || !overridden && (brief.Err() != nil || i.longName == "" && hashIn(key) != "")
}

// Compact removes what the leader does not need from a bounded result, in place.
func (s Selection) Compact(r Result) Result {
	if s.Include == "" && s.Exclude == "" {
		for i := range r {
			r[i].LongName = ""
		}
	}
	return s.compile().Select(r)
}

// Select removes the excluded items from a result, in place. It can wait for other patterns.
//
//nolint:contextcheck // it has its own limit, because the check may have used up its timeout
func (s selector) Select(r Result) Result {
	ctx := context.Background()
	if s.include != nil || s.exclude != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, selectTime)
		defer cancel()
	}
	search := compiled.NewSearch(ctx)
	shut := r.shutPorts()
	r = slices.DeleteFunc(r, func(i Item) bool { return !s.selects(search, i.Key, i.LongName) })
	if shut != nil && len(r) > 0 {
		r[0].Shut = shut
	}
	if search.Err() != nil {
		return Unknown("include and exclude took more than " + selectTime.String() + " for the items; simplify the patterns")
	}
	return r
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
			return selector.Select(r) //nolint:contextcheck // it has its own time limit
		}
		return r
	}
}
