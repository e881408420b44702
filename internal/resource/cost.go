package resource

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

// Cost estimates what an object takes from a leader.
type Cost struct {
	Bytes int64
	// EventSteps is the work of its patterns for each character of every event.
	EventSteps int64
	// AlertSteps is the comparisons that decide whether it selects an alert.
	AlertSteps int64
	// Spreads are its costs for each node of a scope.
	Spreads []Spread
}

// Spread is a cost for each node in On.
type Spread struct {
	On    futago.FacilityID
	Bytes int64
	// Pair counts each node towards the limit of pairs of monitor and node.
	Pair bool
	// Shared is paid once for all objects of a kind with the same Spread.
	Shared bool
}

// NodeSet is the cost of a set of a scope's nodes, which the objects of a kind share.
func NodeSet(on futago.FacilityID) Spread { return Spread{On: on, Bytes: 64, Shared: true} }

// Pattern is a field that holds a regular expression. Its cost is limited and counted.
type Pattern interface{ Expression() string }

const (
	objectBytes = 512
	// copies is how often an object is in memory, both encoded and decoded: a task holds
	// one, and a change or a reload reads another.
	copies = 2
)

// Cost implements JSON.
func (d typed[T]) Cost(doc json.RawMessage) (c Cost, _ error) {
	v, err := decode[T](doc)
	if v == nil || err != nil {
		return c, err
	}
	if d.Estimate != nil {
		c = d.Estimate(v)
	}
	size, patterns := d.survey(v)
	c.Bytes += objectBytes + copies*(size+chargedLength(doc))
	for _, p := range patterns {
		estimate, _ := compiled.Estimate(p) // an invalid one is not compiled
		c.Bytes += estimate.Bytes
	}
	return c, nil
}

// chargedLength leaves out what disabling adds to a document, the flag and a longer revision,
// so that an object can be disabled while the budget is exceeded.
func chargedLength(doc []byte) int64 {
	const disabled, revision = `,"disabled":true`, `,"revision":`
	n := len(doc) - len(disabled)*bytes.Count(doc, []byte(disabled))
	if i := bytes.LastIndex(doc, []byte(revision)); i >= 0 {
		n -= len(doc[i:]) - len(bytes.TrimLeft(doc[i+len(revision):], "0123456789"))
	}
	return int64(n)
}

// PatternBudget is the memory of the new patterns in one change, which validation compiles.
type PatternBudget int64

const maxPatternMemory = 64 << 20

// CheckPatterns refuses a pattern that is too costly, unless the stored object already has it.
// Call it before anything compiles them.
func CheckPatterns[T any](kind *Declaration[T], v, stored *T, used *PatternBudget) error {
	d := typed[T]{kind}
	known := map[string]bool{}
	_, before := d.survey(stored)
	for _, p := range before {
		known[p] = true
	}
	_, patterns := d.survey(v)
	for _, p := range patterns {
		if known[p] {
			continue
		}
		if err := compiled.Check(p); err != nil {
			return invalid(err)
		}
		estimate, _ := compiled.Estimate(p)
		*used += PatternBudget(estimate.Bytes)
		if *used > maxPatternMemory {
			return futago.Errorf(futago.CodeInvalid, "the new patterns of this change need more than %d MiB of memory", maxPatternMemory>>20).
				WithAction("simplify them, or set fewer objects at a time")
		}
	}
	return nil
}

func (d typed[T]) checkPatterns(doc, stored json.RawMessage, used *PatternBudget) error {
	v, errNew := decode[T](doc)
	old, errOld := decode[T](stored)
	if cmp.Or(errNew, errOld) != nil {
		return nil //nolint:nilerr // prepare reports it
	}
	return CheckPatterns(d.Declaration, v, old, used)
}

func (d typed[T]) survey(v *T) (bytes int64, patterns []string) {
	var s survey
	s.walk(reflect.ValueOf(v))
	if d.Patterns != nil && v != nil {
		s.patterns = append(s.patterns, d.Patterns(v)...)
	}
	return s.bytes, s.patterns
}

// Size estimates the memory of a value and of all that it refers to.
func Size[T any](v *T) int64 {
	var s survey
	s.walk(reflect.ValueOf(v))
	return s.bytes
}

// survey adds up the memory that a value refers to, and collects its patterns.
type survey struct {
	bytes    int64
	patterns []string
}

// addPattern collects the expression of a string whose type is a [Pattern], unless it has none.
func (s *survey) addPattern(v reflect.Value) {
	p, _ := reflect.TypeAssert[Pattern](reflect.ValueOf(v.String()).Convert(v.Type())) // v may come from an unexported field
	if p.Expression() != "" {
		s.patterns = append(s.patterns, p.Expression())
	}
}

func (s *survey) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		s.bytes += int64(v.Len()+15) &^ 15
		if v.Len() > 0 && v.Type().Implements(reflect.TypeFor[Pattern]()) {
			s.addPattern(v)
		}
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			s.bytes += int64(v.Elem().Type().Size())
			s.walk(v.Elem())
		}
	case reflect.Slice:
		s.bytes += int64(v.Len()) * int64(v.Type().Elem().Size()) * 5 / 4
		for i := 0; v.Type().Elem().Kind() != reflect.Uint8 && i < v.Len(); i++ {
			s.walk(v.Index(i))
		}
	case reflect.Map:
		if !v.IsNil() { // a map has at least 8 slots, and may be half empty
			s.bytes += 48 + int64(max(8, 2*v.Len()))*int64(v.Type().Key().Size()+v.Type().Elem().Size())
		}
		for key, value := range v.Seq2() {
			s.walk(key)
			s.walk(value)
		}
	case reflect.Struct:
		for i := 0; v.Type() != reflect.TypeFor[time.Time]() && i < v.NumField(); i++ { // time zones are shared
			s.walk(v.Field(i))
		}
	default:
	}
}
