package eventrule

import (
	"cmp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

// The link traps, and the rows of ifTable and ifXTable.
const (
	oidLinkDown = "1.3.6.1.6.3.1.1.5.3"
	oidLinkUp   = "1.3.6.1.6.3.1.1.5.4"
	oidIfEntry  = "1.3.6.1.2.1.2.2.1."
	oidIfXEntry = "1.3.6.1.2.1.31.1.1.1."
)

// key returns the key of a match. It is empty if a template has variables and the event has a value for none of them.
// inferred says that the key is one that the same rule's fault may lack.
func (v variables) key(r *Compiled) (key string, inferred bool) {
	key = v.declaredKey(r)
	if key == "" && v.matcher == r.clear && v.matcher.keyGroup > 0 {
		key = v.groups[v.matcher.keyGroup]
		return key, key != ""
	}
	return key, key != "" && v.isLinkTrap() && v.names.Binding(v.SNMP, "ifIndex") == "" && key == v.rowIndex()
}

func (v variables) declaredKey(r *Compiled) string {
	switch {
	case r.Absent != 0:
		return ""
	case r.Key != "":
		refs := variable.FindAllStringSubmatch(r.Key, -1)
		if refs != nil && !slices.ContainsFunc(refs, func(ref []string) bool { return v.get(ref[1]) != "" }) {
			return ""
		}
		return v.expand(r.Key)
	case v.matcher.captures("key"):
		return v.get("key")
	case r.Threshold != nil && v.Custom != nil:
		return v.tag
	case r.Rule.Key != nil: // the whole device
		return ""
	}
	return v.get("ifIndex")
}

func (v view) isLinkTrap() bool {
	return v.SNMP != nil && (v.SNMP.TrapOID == oidLinkDown || v.SNMP.TrapOID == oidLinkUp)
}

// rowIndex returns the index of a link trap's first binding in the interface tables, or "".
func (v view) rowIndex() string {
	if !v.isLinkTrap() {
		return ""
	}
	for _, b := range v.SNMP.Varbinds {
		for _, table := range []string{oidIfEntry, oidIfXEntry} {
			cell, inTable := strings.CutPrefix(b.OID, table)
			_, index, _ := strings.Cut(cell, ".")
			if inTable && index != "" && index != "0" && !strings.Contains(index, ".") {
				return index
			}
		}
	}
	return ""
}

// capture is a group of a pattern that no other group contains.
type capture struct {
	*syntax.Regexp
	// fixed says that it is a choice of fixed words, such as (up|restored).
	fixed bool
}

func (p Pattern) captures() (list []capture) {
	var walk func(*syntax.Regexp)
	walk = func(re *syntax.Regexp) {
		if re.Op == syntax.OpCapture {
			list = append(list, capture{re, p.isFixed(re)})
			return
		}
		for _, sub := range re.Sub {
			walk(sub)
		}
	}
	if re, err := syntax.Parse(string(p), syntax.Perl); err == nil {
		walk(re)
	}
	return list
}

// maxChoices is the size of the largest class that can stand for a choice of words.
const maxChoices = 8

// isFixed reports whether a part of the pattern is a choice of fixed words. The parser has turned
// choices of one character into classes.
func (p Pattern) isFixed(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return false
	case syntax.OpCharClass:
		size := 0
		for bounds := range slices.Chunk(re.Rune, 2) {
			size += int(bounds[1]-bounds[0]) + 1
		}
		numbers := slices.ContainsFunc(re.Rune, unicode.IsDigit) && !strings.Contains(string(p), "|")
		return size <= maxChoices && !numbers
	case syntax.OpStar, syntax.OpPlus, syntax.OpRepeat:
		characters := re.Sub[0].Rune
		return len(characters) > 0 && !slices.ContainsFunc(characters, func(r rune) bool { return !unicode.IsSpace(r) })
	default:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !p.isFixed(sub) })
	}
}

// strayCaptures returns the groups of a pattern that vary, and that the rule has no use for.
func (c *Compiled) strayCaptures(m *matcher) []capture {
	templates := c.Key + c.Message + c.Detail + c.Part + c.Recovery + cmp.Or(c.Threshold, &Threshold{}).Value
	return slices.DeleteFunc(m.Pattern.captures(), func(g capture) bool {
		used := g.Name == "key" || g.Name == "value" || strings.Contains(templates, "${"+g.Name+"}")
		return g.fixed || g.Name != "" && (used || m == c.clear && c.event.captures(g.Name))
	})
}

// hasKeys reports whether the rule says how its alerts differ on one node.
func (c *Compiled) hasKeys() bool {
	return c.event.captures("key") || variable.MatchString(c.Key)
}

// findKeyGroup returns the only unnamed or misnamed group of clear, which stands for the key, or 0.
func (c *Compiled) findKeyGroup() int {
	if !c.hasKeys() && c.Event.Trap == "" || c.clear.captures("key") {
		return 0
	}
	stray := c.strayCaptures(c.clear)
	if len(stray) != 1 {
		return 0
	}
	return stray[0].Cap
}
