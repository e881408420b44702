package hinemos

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Export is a Hinemos configuration with the names and codes of the XML export. It can be converted once.
type Export struct {
	documents []document
	unread    [][2]string // what the reader left out, and why
}

type document struct {
	source string
	root   *element
}

// element is a setting or a group of settings. Each accessor marks what it reads, and the
// report names all that stays unmarked. A nil element has no settings.
type element struct {
	name, text string
	children   []*element
	// consumed covers the children too.
	consumed bool
	// malformed says that the text was read as a type that it does not have.
	malformed bool
}

func (e *element) all(name string) (list []*element) {
	if e == nil {
		return nil
	}
	for _, child := range e.children {
		if child.name == name {
			list = append(list, child)
		}
	}
	return list
}

func (e *element) child(name string) *element {
	for i := 0; e != nil && i < len(e.children); i++ {
		if e.children[i].name == name {
			return e.children[i]
		}
	}
	return nil
}

// ordered sorts the children of a name by one of their numbers.
func (e *element) ordered(name, by string) []*element {
	list, order := e.all(name), map[*element]int{}
	for _, child := range list {
		order[child] = child.number(by, 0)
	}
	slices.SortStableFunc(list, func(a, b *element) int { return cmp.Compare(order[a], order[b]) })
	return list
}

// raw returns a setting with its white space.
func (e *element) raw(name string) string {
	child := e.child(name)
	if child == nil || child.children != nil {
		return ""
	}
	child.consumed = true
	return child.text
}

func (e *element) word(name string) string { return strings.TrimSpace(e.raw(name)) }

func parsed[T int | bool | float64](e *element, name string, fallback T, parse func(string) (T, error)) T {
	text := e.word(name)
	if text == "" {
		return fallback
	}
	v, err := parse(text)
	if err != nil {
		e.child(name).malformed = true
		return fallback
	}
	return v
}

func (e *element) within(name string, fallback, low, high int) int {
	return parsed(e, name, fallback, func(s string) (int, error) {
		n, err := strconv.Atoi(s)
		if n < low || n > high {
			err = strconv.ErrRange
		}
		return n, err
	})
}

func (e *element) number(name string, fallback int) int {
	return e.within(name, fallback, math.MinInt32, math.MaxInt32)
}

func (e *element) port(name string) uint16 { return uint16(e.within(name, 0, 0, math.MaxUint16)) }

func (e *element) duration(name string, unit time.Duration) futago.Duration {
	return futago.Duration(time.Duration(e.within(name, 0, 0, 100_000_000)) * unit)
}

func (e *element) float(name string) float64 {
	return parsed(e, name, 0, func(s string) (float64, error) {
		v, err := strconv.ParseFloat(s, 64)
		if math.IsNaN(v) || math.IsInf(v, 0) {
			err = strconv.ErrRange
		}
		return v, err
	})
}

// flag reads a switch that is off by default. If it is off, the settings behind it are stale, and consumed.
func (e *element) flag(name string, behind ...string) bool {
	on := parsed(e, name, false, strconv.ParseBool)
	if !on {
		e.ignore(behind...)
	}
	return on
}

// enabled reads a switch that is on by default.
func (e *element) enabled(name string) bool { return parsed(e, name, true, strconv.ParseBool) }

// ignore consumes settings that have no effect, or that a note covers. A final * is a wildcard.
func (e *element) ignore(names ...string) {
	for i := 0; e != nil && i < len(names); i++ {
		prefix, wild := strings.CutSuffix(names[i], "*")
		for _, child := range e.children {
			if child.name == prefix || wild && strings.HasPrefix(child.name, prefix) {
				child.consumed = true
			}
		}
	}
}

// takeMalformed returns the name of a malformed setting, if any, and clears all such marks.
func (e *element) takeMalformed() (name string) {
	if e.malformed {
		name, e.malformed = e.name, false
	}
	for _, child := range e.children {
		name = cmp.Or(name, child.takeMalformed())
	}
	return name
}

func (e *element) set(name, text string) {
	e.children = append(e.children, &element{name: name, text: text})
}

// rename changes the names of settings. Each pair is OLD=NEW.
func (e *element) rename(pairs string) {
	for pair := range strings.FieldsSeq(pairs) {
		from, to, _ := strings.Cut(pair, "=")
		for _, child := range e.all(from) {
			child.name = to
		}
	}
}
