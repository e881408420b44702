package eventrule

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

// variable also matches an unclosed reference, so that Check can refuse it.
var variable = regexp.MustCompile(`\$\{([^}]*)(\}?)`)

var eventVariables = map[string]func(view) string{
	"message": func(v view) string { return v.Message },
	"line":    func(v view) string { return trapview.Line(v.Trap) },
	"dollar":  func(view) string { return "$" },
	"tag":     func(v view) string { return v.tag },
	"host":    func(v view) string { return sender(v.Trap) },
	"value": func(v view) string {
		if v.Custom == nil {
			return ""
		}
		return v.Custom.Msg
	},
}

// labelFilter follows the name of a binding, to get its value's label instead of the number.
const labelFilter = "|label"

// Check validates a rule, including the names of its traps and variables.
func Check(r Rule, names *mib.Table) error {
	c, err := compile(r)
	if err == nil {
		err = c.checkNames(names)
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "rule %q: %v", r.Name, err)
	}
	return nil
}

func (c *Compiled) checkNames(names *mib.Table) error {
	for _, m := range []*matcher{c.event, c.clear} {
		if m != nil && m.Trap != "" && names.OIDs(m.Trap) == nil {
			return fmt.Errorf("no MIB defines the trap %q; upload its MIB or use the numeric OID", m.Trap)
		}
	}
	for i, template := range []string{c.Event.Text, cmp.Or(c.Clear, &Match{}).Text, c.Key, c.Message, c.Part, c.Recovery, cmp.Or(c.Threshold, &Threshold{}).Value} {
		for _, v := range variable.FindAllStringSubmatch(template, -1) {
			m := c.event
			if template == c.Recovery {
				m = c.clear
			}
			captured := i > 1 && m.captures(v[1]) // a searched text precedes its captures
			if name := v[1]; v[2] == "" || !captured && position(name) == 0 && eventVariables[name] == nil && names.OIDs(strings.TrimSuffix(name, labelFilter)) == nil {
				return fmt.Errorf("%s is not a capture, a variable or a name in a MIB", v[0])
			}
		}
	}
	return nil
}

// variables are the values of one match.
type variables struct {
	view
	matcher *matcher
	groups  []string
}

func (v variables) get(name string) string {
	switch {
	case v.matcher.captures(name):
		for i, n := range v.matcher.pattern.SubexpNames() { // alternatives may repeat a name
			if n == name && v.groups[i] != "" {
				return v.groups[i]
			}
		}
	case eventVariables[name] != nil:
		return eventVariables[name](v.view)
	case v.SNMP != nil && position(name) > 0:
		return bindingAt(v.SNMP, position(name))
	case v.SNMP != nil && strings.HasSuffix(name, labelFilter):
		return v.names.Label(v.SNMP, strings.TrimSuffix(name, labelFilter))
	case v.SNMP != nil && name == "ifIndex":
		return cmp.Or(v.names.Binding(v.SNMP, name), v.rowIndex())
	case v.SNMP != nil:
		return v.names.Binding(v.SNMP, name)
	}
	return ""
}

// position returns N for the variable #N, and otherwise 0.
func position(name string) int {
	digits, ok := strings.CutPrefix(name, "#")
	if !ok {
		return 0
	}
	n, _ := strconv.Atoi(digits)
	return max(n, 0)
}

// bindingAt counts from 1, without sysUpTime.0 and snmpTrapOID.0.
func bindingAt(t *futago.SNMPFields, n int) string {
	for _, b := range t.Varbinds {
		if b.OID == "1.3.6.1.2.1.1.3.0" || b.OID == "1.3.6.1.6.3.1.1.4.1.0" {
			continue
		}
		n--
		if n == 0 {
			return b.Value
		}
	}
	return ""
}

const (
	// maxSearched bounds the variables in the text of a condition.
	maxSearched = 32
	// maxSearchedBytes bounds their values together, unless the message itself is very long.
	maxSearchedBytes = 256 << 10
	// maxExpanded bounds the values in a key or message, in bytes. An alert keeps less than that.
	maxExpanded = 4 * alert.MaxText
)

// checkSearched keeps the text of a condition within a few times the size of its event.
func checkSearched(template string) error {
	var names []string
	for _, ref := range variable.FindAllStringSubmatch(template, -1) {
		name := ref[1]
		if n := position(name); n > 0 {
			name = "#" + strconv.Itoa(n)
		}
		if name != "dollar" && slices.Contains(names, name) || len(names) == maxSearched {
			return fmt.Errorf("text: may have %d variables, each of them once", maxSearched)
		}
		names = append(names, name)
	}
	return nil
}

// searched expands the text of a condition. That can be too long, because a binding has many names.
func (v view) searched(template string) (text string, fits bool) {
	values, left := variables{view: v, matcher: &matcher{}}, max(maxSearchedBytes, 3*len(v.Message))
	text = variable.ReplaceAllStringFunc(template, func(ref string) (s string) {
		if left >= 0 {
			s = values.get(strings.Trim(ref, "${}"))
		}
		left -= len(s)
		return s
	})
	return text, left >= 0
}

func (v variables) expand(template string) string {
	left := maxExpanded
	return variable.ReplaceAllStringFunc(template, func(ref string) string {
		if left <= 0 {
			return ""
		}
		s := v.get(strings.Trim(ref, "${}"))
		s = s[:min(len(s), alert.MaxText)]
		left -= len(s)
		return s
	})
}

// message expands the template of a message. If the event lacks the value after its last colon, it omits the colon too.
func (v variables) message(template string) string {
	colon := strings.LastIndex(template, ": ${")
	if colon > 0 && strings.TrimSpace(v.expand(template[colon+1:])) == "" {
		template = template[:colon]
	}
	return v.expand(template)
}

func (v variables) priority(r *Compiled) alert.Priority {
	t := r.Threshold
	if t == nil {
		return r.priority()
	}
	switch x, err := strconv.ParseFloat(strings.TrimSpace(v.expand(cmp.Or(t.Value, "${value}"))), 64); {
	case err != nil || math.IsNaN(x):
		return alert.Unknown
	case t.reaches(x, t.Critical):
		return alert.Critical
	case t.reaches(x, t.Warning):
		return alert.Warning
	case math.IsInf(x, 0): // a broken sensor, not a recovery
		return alert.Unknown
	}
	return alert.OK
}

// sender names the origin of an event without the repository.
func sender(t *futago.Trap) string {
	o := t.Origin()
	switch {
	case o.Facility.Valid():
		return string(o.Facility)
	case o.Host == "" && o.Address.IsValid():
		return o.Address.String()
	}
	return o.Host
}
