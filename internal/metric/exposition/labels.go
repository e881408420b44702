// Package exposition reads what Prometheus exporters serve, and packs labelled samples for
// their way to the metric history. It uses only the standard library, so that agents can import it.
package exposition

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Labels with a meaning of their own.
const (
	Name     = "__name__"
	Instance = "instance"
	Job      = "job"
	Node     = "node"
	// ExportedNode is an alias of a series' own label node.
	ExportedNode = "exported_node"
)

// Label is a name and a value.
type Label struct{ Name, Value string }

// Labels are sorted by name, and exclude the metric name.
type Labels []Label

// FromMap returns the labels of a map.
func FromMap(m map[string]string) Labels {
	l := make(Labels, 0, len(m))
	for name, value := range m {
		l = append(l, Label{name, value})
	}
	slices.SortFunc(l, byName)
	return l
}

func byName(a, b Label) int { return cmp.Compare(a.Name, b.Name) }

func (l Labels) find(name string) (int, bool) {
	for i := range l {
		if l[i].Name >= name {
			return i, l[i].Name == name
		}
	}
	return len(l), false
}

// Get returns a label's value, or "".
func (l Labels) Get(name string) string {
	if i, found := l.find(name); found {
		return l[i].Value
	}
	return ""
}

// Set adds or replaces a label, in place.
func (l Labels) Set(name, value string) Labels {
	i, found := l.find(name)
	if !found {
		return slices.Insert(l, i, Label{name, value})
	}
	l[i].Value = value
	return l
}

// Without removes a label and all that are empty, in place.
func (l Labels) Without(name string) Labels {
	return slices.DeleteFunc(l, func(x Label) bool { return x.Name == name || x.Value == "" })
}

// Merge adds a target's labels, in place. As in Prometheus, a label that collides becomes
// exported_NAME, or wins if honor is set.
func (l Labels) Merge(target Labels, honor bool) Labels {
	for _, t := range target {
		i, found := l.find(t.Name)
		switch {
		case !found:
			l = slices.Insert(l, i, t)
		case honor:
		case l[i].Value == "":
			l[i] = t
		default:
			own, name := l[i].Value, "exported_"+t.Name
			for l.Get(name) != "" || target.Get(name) != "" {
				name = "exported_" + name
			}
			l[i] = t
			l = l.Set(name, own)
		}
	}
	return l
}

// Append writes the labels as a="1",b="2". This is also their stored form.
func (l Labels) Append(b []byte) []byte {
	for i, x := range l {
		if i > 0 {
			b = append(b, ',')
		}
		if PlainName(x.Name) {
			b = append(b, x.Name...)
		} else {
			b = appendQuoted(b, x.Name)
		}
		b = appendQuoted(append(b, '='), x.Value)
	}
	return b
}

func appendQuoted(b []byte, s string) []byte {
	b = append(b, '"')
	for i := range len(s) {
		switch c := s[i]; c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\n':
			b = append(b, '\\', 'n')
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}

// PlainName reports whether a name needs no quotes.
func PlainName(name string) bool { return name != "" && nameLength(name) == len(name) }

func nameLength(s string) int {
	for i := range len(s) {
		if c := s[i]; c|0x20 < 'a' || c|0x20 > 'z' {
			if c != '_' && c != ':' && (i == 0 || c < '0' || c > '9') {
				return i
			}
		}
	}
	return len(s)
}

// ParseLabels reads what [Labels.Append] wrote. It reuses the memory of into.
func ParseLabels(into Labels, text string) (Labels, error) {
	l, rest, err := parseLabels(into[:0], text)
	if err == nil && rest != "" {
		err = errors.New("there is text after the labels")
	}
	return l, err
}

// parseLabels stops at a closing brace or the end. A quoted string without a value is the metric name.
func parseLabels(l Labels, s string) (_ Labels, rest string, err error) {
	sorted := true
	for s = skipBlanks(s); s != "" && s[0] != '}'; {
		var x Label
		quoted := s[0] == '"'
		if n := nameLength(s); !quoted {
			x.Name, s = s[:n], s[n:]
		} else if x.Name, s, err = parseQuoted(s); err != nil {
			return l, s, err
		}
		s = skipBlanks(s)
		switch {
		case x.Name == "":
			return l, s, errors.New("a label name is missing")
		case strings.HasPrefix(s, "="):
			if x.Value, s, err = parseQuoted(skipBlanks(s[1:])); err != nil {
				return l, s, err
			}
		case quoted:
			x = Label{Name, x.Name}
		default:
			return l, s, fmt.Errorf("label %.60q has no value", x.Name)
		}
		sorted, l = sorted && (len(l) == 0 || l[len(l)-1].Name < x.Name), append(l, x)
		s = skipBlanks(s)
		if !strings.HasPrefix(s, ",") {
			break
		}
		s = skipBlanks(s[1:])
	}
	if !sorted {
		err = l.Sort()
	}
	return l, s, err
}

// Sort orders the labels, and refuses a name that occurs twice.
func (l Labels) Sort() error {
	slices.SortFunc(l, byName)
	for i := 1; i < len(l); i++ {
		if l[i].Name == l[i-1].Name {
			return fmt.Errorf("label %.60q occurs twice", l[i].Name)
		}
	}
	return nil
}

var unescape = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\n`, "\n")

func parseQuoted(s string) (value, rest string, _ error) {
	if !strings.HasPrefix(s, `"`) {
		return "", s, errors.New("a label value is not in double quotes")
	}
	escaped := false
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == '\\':
			escaped, i = true, i+1
		case s[i] == '"' && escaped:
			return unescape.Replace(s[1:i]), s[i+1:], nil
		case s[i] == '"':
			return s[1:i], s[i+1:], nil
		}
	}
	return "", s, errors.New("a closing quote is missing")
}

func skipBlanks(s string) string {
	for s != "" && (s[0] == ' ' || s[0] == '\t') {
		s = s[1:]
	}
	return s
}
