package eventrule

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

// Compiled is a rule that is ready to match. It is immutable: a [Set] fills in the start,
// the nodes and the OIDs of traps on its own copy.
type Compiled struct {
	Rule
	// Key is the template of the rule's key, which may be empty.
	Key string
	// Suspended marks a disabled stand-in for a rule that keeps its alerts and tallies.
	Suspended bool

	event, clear *matcher
	start        Start
	nodes        map[futago.FacilityID]bool // nil for every sender
}

// Compile prepares a stored rule. A disabled one only keeps its place.
func Compile(r Rule) (*Compiled, error) {
	if r.Disabled {
		return &Compiled{Rule: r}, nil
	}
	return compile(r)
}

func compile(r Rule) (c *Compiled, err error) {
	c = &Compiled{Rule: r, Key: r.keyTemplate()}
	if c.event, err = newMatcher(r.Event); err != nil {
		return nil, fmt.Errorf("event: %w", err)
	}
	if r.Clear != nil {
		if c.clear, err = newMatcher(*r.Clear); err != nil {
			return nil, fmt.Errorf("clear: %w", err)
		}
		c.clear.keyGroup = c.findKeyGroup()
	}
	switch {
	case r.Absent != 0 && c.event.captures("key"):
		return nil, errors.New("absent: cannot be combined with a capture named key; write one rule for each key")
	case r.Threshold != nil && r.Threshold.Value == "" && !c.event.captures("value") && !slices.Contains(r.Event.Kinds, futago.KindCustomTrap):
		return nil, errors.New("threshold: needs value, a capture named value, or kinds: [customtrap]")
	}
	return c, r.validate()
}

type matcher struct {
	Match
	severity         futago.Severity
	source           netip.Prefix
	pattern, exclude *compiled.Pattern
	traps            []string        // OIDs
	literals         func() []clause // clauses, computed once
	keyGroup         int             // of a clear without a capture named key; see findKeyGroup
}

// withNames returns a copy that knows the OIDs of its trap.
func (m *matcher) withNames(names *mib.Table) *matcher {
	if m == nil || m.Trap == "" {
		return m
	}
	named := *m
	named.traps = names.OIDs(m.Trap)
	return &named
}

func newMatcher(m Match) (x *matcher, err error) {
	if len(m.Kinds) == 0 && m.Severity+m.Source+m.Tag+m.Trap == "" && m.Pattern+m.Exclude == "" {
		return nil, inputfact.NeedsCondition.Error(futago.CodeInvalid)
	}
	if m.Text != "" && m.Pattern+m.Exclude == "" || len(m.Text) > maxPattern {
		return nil, fmt.Errorf("text: needs pattern or exclude, and is limited to %d bytes", maxPattern)
	}
	if err := checkSearched(m.Text); err != nil {
		return nil, err
	}
	x = &matcher{Match: m, severity: futago.SeverityDebug}
	x.literals = sync.OnceValue(x.clauses)
	if m.Severity != "" {
		if x.severity, err = futago.ParseSeverity(m.Severity); err != nil {
			return nil, err
		}
	}
	if m.Source != "" {
		if x.source, err = futago.ParsePrefix(m.Source); err != nil {
			return nil, fmt.Errorf("source: %w", err)
		}
	}
	if x.pattern, err = m.Pattern.compile(); err != nil {
		return nil, fmt.Errorf("pattern: %w", err)
	}
	if x.exclude, err = m.Exclude.compile(); err != nil {
		return nil, fmt.Errorf("exclude: %w", err)
	}
	return x, nil
}

var errLongPattern = fmt.Errorf("the pattern is longer than %d bytes", maxPattern)

// Pattern is a regular expression.
type Pattern string

// UnmarshalText validates the pattern, so that a file's reader can name the line.
func (p *Pattern) UnmarshalText(b []byte) error {
	*p = Pattern(b)
	if len(p.Expression()) > maxPattern {
		return errLongPattern
	}
	_, err := compiled.Estimate(p.Expression())
	return err
}

// compile returns nil for an empty pattern.
func (p Pattern) compile() (*compiled.Pattern, error) {
	switch {
	case p == "":
		return nil, nil
	case len(p) > maxPattern:
		return nil, errLongPattern
	}
	return compiled.Regexp(string(p))
}

func (m *matcher) captures(name string) bool {
	return m.pattern != nil && m.pattern.SubexpIndex(name) >= 0
}

// view is an event as rules see it. Patterns are tried on its message, then on its text.
type view struct {
	*futago.Trap
	names     *mib.Table
	tag, text string
	line      string // as in lists, where that differs from both
	// times is how many occurrences the message reports. repeated is their own text, without the tag and with it.
	times    uint64
	repeated [2]string
}

func newView(t *futago.Trap, names *mib.Table) view {
	v := view{Trap: t, names: names, text: t.Message}
	switch {
	case t.Syslog != nil && t.Syslog.App != "":
		v.tag, v.text = t.Syslog.App, t.Syslog.App+": "+t.Message
	case t.Own != nil:
		v.tag, v.text = t.Own.Topic, t.Own.Topic+": "+t.Message
	case t.Custom != nil:
		v.tag = t.Custom.Key
		if !strings.HasPrefix(t.Message, v.tag+"=") { // an agent's log line
			v.text = v.tag + ": " + t.Message
		}
	case t.SNMP != nil:
		v.text = names.Line(t.SNMP)
	}
	if line := trapview.Line(t); t.Message == "" && line != "" {
		v.text = line
	} else if line != v.text && line != t.Message {
		v.line = line
	}
	v.times, v.repeated[0] = repeatedMessage(t)
	if v.repeated[0] != "" && v.tag != "" {
		v.repeated[1] = v.tag + ": " + v.repeated[0]
	}
	return v
}

// refused reports whether an SNMP message came without an accepted community or user.
func refused(t *futago.Trap) bool {
	return t.Kind == futago.KindSNMPTrap && (!t.Parsed || trapview.Refused(t))
}

// find searches each form of the event for a rule, or only the text of a template.
func (v view) find(a *compiled.Allowance, rule, template string, p *compiled.Pattern) (groups []string, complete bool) {
	if template != "" {
		text, fits := v.searched(template)
		if !fits {
			a.Skip(rule)
			return nil, false
		}
		found, complete := a.Find(rule, p, text)
		return compiled.Groups(text, found), complete
	}
	for _, text := range v.repeated {
		if text == "" {
			break
		}
		if found, complete := a.Find(rule, p, text); found != nil || !complete {
			return compiled.Groups(text, found), complete
		}
	}
	for i, text := range [...]string{v.Message, v.text, v.line, trapview.Unpadded(v.Trap)} {
		if (i == 1 || i == 3) && text == v.Message || i == 2 && (text == "" || v.text == v.Message) {
			continue
		}
		if found, complete := a.Find(rule, p, text); found != nil || !complete {
			return compiled.Groups(text, found), complete
		}
	}
	return nil, true
}

// match reports false also if the allowance has skipped a search.
func (m *matcher) match(a *compiled.Allowance, rule string, v view) (groups []string, ok bool) {
	switch {
	case m == nil, v.Severity > m.severity, !m.hasTag(v),
		(len(m.Kinds) > 0 || v.Kind == futago.KindInternal) && !slices.Contains(m.Kinds, v.Kind),
		m.source.IsValid() && !m.source.Contains(v.Source.Addr().Unmap().WithZone("")),
		m.Trap != "" && (v.SNMP == nil || !slices.Contains(m.traps, v.SNMP.TrapOID)):
		return nil, false
	}
	if m.pattern != nil {
		groups, _ = v.find(a, rule, m.Text, m.pattern)
		if groups == nil {
			return nil, false
		}
	}
	if m.exclude == nil {
		return groups, true
	}
	excluded, complete := v.find(a, rule, m.Text, m.exclude)
	return groups, complete && excluded == nil
}
