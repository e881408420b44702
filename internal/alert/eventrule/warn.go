package eventrule

import (
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

// Faults says why a valid rule cannot raise or end its alerts, or would end the wrong one.
func (r *Rule) Faults() []string {
	c := r.raising()
	if c == nil {
		return nil
	}
	return slices.DeleteFunc([]string{c.matchFault(), c.keyFault()}, func(fault string) bool { return fault == "" })
}

// Warnings says what a rule that works does, and its author may not expect.
func (r *Rule) Warnings() (list []string) {
	c := r.raising()
	if c == nil || r.Disabled {
		return nil
	}
	if some, all := c.clearsOwnFault(); some && !all {
		list = append(list, "some of its events raise no alert, because clear also matches them and is tried first")
	}
	if c.clear == nil && c.hasStrayCapture() {
		list = append(list, strayCapture)
	}
	return list
}

// raising compiles a valid rule that raises alerts for its events. It returns nil for any other.
func (r *Rule) raising() *Compiled {
	c, err := compile(*r)
	if err != nil || r.mutes() || r.Absent != 0 {
		return nil
	}
	return c
}

// matchFault says why event or clear cannot match as written, or returns "".
func (c *Compiled) matchFault() string {
	const advice = `; narrow clear, for example with \b before its first word`
	if reason := c.event.contradiction(); reason != "" {
		return "it can never raise an alert, because " + reason
	}
	if reason := c.clear.contradiction(); reason != "" {
		return "clear can never match, because " + reason
	}
	switch some, all := c.clearsOwnFault(); {
	case all:
		return "it can never raise an alert, because clear also matches its own event and is tried first" + advice
	case !some && c.clearsEndOfOwnFault():
		return "it raises no alert for a line that ends like its pattern, because clear also matches its own event and is tried first" + advice
	}
	return ""
}

// contradiction says why no event meets all the conditions, or returns "". m may be nil.
func (m *matcher) contradiction() string {
	switch {
	case m == nil:
	case m.Trap != "" && len(m.Kinds) > 0 && !slices.Contains(m.Kinds, futago.KindSNMPTrap):
		return "it names a trap, and its kinds leave out SNMP traps"
	case m.excludesItself():
		return "exclude also matches its pattern"
	}
	return ""
}

// excludesItself tries exclude on samples of the pattern, each within a longer line.
// A sample that is too costly to try proves nothing.
func (m *matcher) excludesItself() bool {
	re, err := syntax.Parse(string(m.Pattern), syntax.Perl)
	if err != nil || m.pattern == nil || m.exclude == nil {
		return false
	}
	excluded := func(text string) bool { return compiled.Brief().Match(m.exclude, "~ "+text+" ~") }
	for branch := range maxBranches {
		if !excluded(sample(re, branch, false)) || !excluded(sample(re, branch, true)) {
			return false
		}
	}
	return true
}

const (
	captureAdvice = "write (?P<key>...) for the key, or (?:...) for a group that is none"
	strayCapture  = "event has a capture that is not the key, so all its events on a node share one alert: " + captureAdvice
)

// isKeyed reports whether the rule's events can have a key.
func (c *Compiled) isKeyed() bool {
	return c.Rule.Key != nil || c.event.captures("key") || c.Event.Trap != ""
}

func (c *Compiled) hasStrayCapture() bool { return !c.isKeyed() && len(c.strayCaptures(c.event)) > 0 }

// keyFault says why clear would end no alert, or that of another part. It returns "" otherwise.
func (c *Compiled) keyFault() string {
	if c.clear == nil {
		return ""
	}
	lacksKey := c.Rule.Key == nil && !c.event.captures("key")
	switch {
	case c.hasStrayCapture():
		return strayCapture
	case !c.isKeyed() && c.clear.captures("key"):
		return "clear has a key and event has none, so clear ends no alert: write (?P<key>...) in both"
	case lacksKey && mayBeOfSeveralParts(c.Event.Trap) && c.Condition != OnBattery:
		return `its trap has no key, so the parts of a device share one alert, which the first recovery ends: set key to a binding, such as ${#1}, or write key: "" for the whole device`
	case c.clear.captures("key"), c.clear.keyGroup > 0 && c.hasKeys(): // its only group is the key
	case c.event.captures("key") && c.Key == "" && c.clearHasKeyLikeGroup():
		return "clear has captures but no key, so it ends the alerts of all keys: " + captureAdvice
	}
	return ""
}

// mayBeOfSeveralParts is false for no trap, for a generic one, and for those that APC defines for a whole UPS.
func mayBeOfSeveralParts(trap string) bool {
	const generic, apc = "1.3.6.1.6.3.1.1.5.", "1.3.6.1.4.1.318.0."
	if trap == "" {
		return false
	}
	oid, _ := builtInNames().Resolve(trap) // empty for a maker's name
	return !strings.HasPrefix(oid, generic) && !strings.HasPrefix(oid, apc)
}

var builtInNames = sync.OnceValue(func() *mib.Table { return mib.NewTable(nil) })

// clearHasKeyLikeGroup reports whether a group of clear varies, or is written like the event's key.
func (c *Compiled) clearHasKeyLikeGroup() bool {
	ofEvent := c.Event.Pattern.captures()
	return len(c.strayCaptures(c.clear)) > 0 || slices.ContainsFunc(c.Clear.Pattern.captures(), func(g capture) bool {
		return slices.ContainsFunc(ofEvent, func(key capture) bool { return key.Name == "key" && key.Sub[0].Equal(g.Sub[0]) })
	})
}

// maxBranches is how many branches of each choice in a pattern get a sample.
const maxBranches = 8

// clearsOwnFault tries clear on samples of the event's text.
func (c *Compiled) clearsOwnFault() (some, all bool) {
	if c.clear == nil || !c.clear.admits(c.event) {
		return false, false
	}
	if c.clear.pattern == nil {
		return true, true
	}
	re, err := syntax.Parse(string(c.Event.Pattern), syntax.Perl)
	if err != nil || c.event.pattern == nil || c.Clear.Text != c.Event.Text {
		return false, false
	}
	all = true
	for branch := range maxBranches {
		cleared := c.clearsSample(sample(re, branch, false)) && c.clearsSample(sample(re, branch, true))
		some, all = some || cleared, all && cleared
	}
	return some, all
}

// clearsEndOfOwnFault tries clear on lines that end with a sample of the event's text.
func (c *Compiled) clearsEndOfOwnFault() bool {
	isComparable := c.clear != nil && c.clear.admits(c.event) && c.event.pattern != nil && c.clear.pattern != nil && c.Clear.Text == c.Event.Text
	re, err := syntax.Parse(string(c.Event.Pattern), syntax.Perl)
	if !isComparable || err != nil {
		return false
	}
	return c.clearsLine("~ "+sample(re, 0, false)) && c.clearsLine("~ "+sample(re, 0, true))
}

// clearsSample reports whether a text is a fault that clear matches, also within a longer line.
func (c *Compiled) clearsSample(text string) bool {
	for _, line := range []string{"~ " + text + " ~", text + " ~", "~ " + text, text} {
		if compiled.Brief().Match(c.event.pattern, line) {
			return c.clearsLine(line)
		}
	}
	return false
}

// clearsLine reports whether both event and clear match a line.
// It reports false if that is too costly to find out, because every other edit waits meanwhile.
func (c *Compiled) clearsLine(line string) bool {
	search := compiled.Brief()
	matches := func(p *compiled.Pattern) bool { return p != nil && search.Match(p, line) }
	return matches(c.event.pattern) && matches(c.clear.pattern) && !matches(c.event.exclude) && search.Err() == nil
}

// admits reports whether all events of another matcher meet the conditions besides the pattern.
func (m *matcher) admits(other *matcher) bool {
	lacksKind := func(k futago.Kind) bool {
		return (len(m.Kinds) > 0 || k == futago.KindInternal) && !slices.Contains(m.Kinds, k)
	}
	kinds := (len(m.Kinds) == 0 || len(other.Kinds) > 0) && !slices.ContainsFunc(other.Kinds, lacksKind)
	sources := !m.source.IsValid() || other.source.IsValid() && m.source.Bits() <= other.source.Bits() && m.source.Overlaps(other.source)
	tags := m.Tag == "" || other.Tag != "" && m.SelectsTag(other.Tag)
	traps := m.Trap == "" || m.Trap == other.Trap
	return kinds && sources && tags && traps && m.severity >= other.severity && (m.Exclude == "" || m.Exclude == other.Exclude)
}

// sample returns a text that a pattern probably matches. It takes one branch of each choice, and
// either the first or the last printable character of each class.
func sample(re *syntax.Regexp, branch int, last bool) string {
	switch re.Op {
	case syntax.OpLiteral:
		return string(re.Rune)
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return sample(&syntax.Regexp{Op: syntax.OpCharClass, Rune: []rune{'!', '~'}}, branch, last)
	case syntax.OpCharClass:
		return classSample(re.Rune, last)
	case syntax.OpAlternate:
		return sample(re.Sub[branch%len(re.Sub)], branch, last)
	case syntax.OpStar, syntax.OpQuest:
		if !last {
			return ""
		}
	case syntax.OpRepeat:
		return strings.Repeat(sample(re.Sub[0], branch, last), re.Min)
	default:
	}
	var text strings.Builder
	for _, sub := range re.Sub {
		text.WriteString(sample(sub, branch, last))
	}
	return text.String()
}

func classSample(ranges []rune, last bool) (character string) {
	for bounds := range slices.Chunk(ranges, 2) {
		low, high := max(bounds[0], ' '), min(bounds[1], '~')
		switch {
		case low <= high && !last:
			return string(low)
		case low <= high:
			character = string(high)
		case character == "" && bounds[0] > '~':
			character = string(bounds[0])
		}
	}
	return character
}

// warnings returns the faults and warnings of drafts, each with its rule's name.
func warnings(rules []Rule) (list []string) {
	for _, r := range rules {
		r.Disabled = false
		for _, warning := range append(r.Faults(), r.Warnings()...) {
			list = append(list, fmt.Sprintf("rule %q: %s", r.Name, warning))
		}
	}
	return list
}
