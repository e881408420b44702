package timeseries

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/util/strutil"
)

const (
	// maxListedBytes limits a query with its lists of values.
	maxListedBytes = 512 << 10
	// listCopies is the memory of a list for each byte of its text.
	listCopies = 16
	// minListBytes is the length from which a list is worth keeping from the parser.
	minListBytes = 200
)

// valueLists has the long patterns of a query that only list values, as dashboards write them.
// The parser sees a placeholder for each, and so compiles none.
type valueLists map[string][]string

// shorten returns a query with placeholders. A malformed part stays as it is, for the parser to report.
func (lists valueLists) shorten(query string) string {
	if len(query) < minListBytes || len(query) > maxListedBytes {
		return query
	}
	var out strings.Builder
	done := 0
	for item, pattern := range patternsOf(query) {
		if len(pattern) < minListBytes {
			continue
		}
		values := listedValues(pattern)
		if values == nil {
			continue
		}
		placeholder := fmt.Sprint("\x00list", len(lists))
		lists[placeholder] = values
		out.WriteString(query[done:item.Pos] + strconv.Quote(placeholder))
		done = int(item.Pos) + len(item.Val)
	}
	return out.String() + query[done:]
}

// patternsOf yields the regular expressions of a query's matchers, with their tokens.
func patternsOf(query string) iter.Seq2[parser.Item, string] {
	return func(yield func(parser.Item, string) bool) {
		var item parser.Item
		for lexer, regular := parser.Lex(query), false; item.Typ != parser.EOF && item.Typ != parser.ERROR; {
			lexer.NextItem(&item)
			if item.Typ == parser.STRING && regular {
				pattern, _ := strutil.Unquote(item.Val) // the parser reports it
				if !yield(item, pattern) {
					return
				}
			}
			regular = item.Typ == parser.EQL_REGEX || item.Typ == parser.NEQ_REGEX || regular && item.Typ == parser.COMMENT
		}
	}
}

// listedValues returns the sorted values of a pattern such as (a\.b|c). It returns nil if the
// pattern is anything else, or matches the empty value.
func listedValues(pattern string) (values []string) {
	const special = `\.+*?()|[]{}^$`
	if strings.HasPrefix(pattern, "(") && strings.HasSuffix(pattern, ")") {
		pattern = pattern[1 : len(pattern)-1]
	}
	var value []byte
	escaped := false
	for _, c := range []byte(pattern) {
		switch {
		case escaped && strings.IndexByte(special+"-/:", c) < 0:
			return nil
		case escaped, strings.IndexByte(special, c) < 0:
			value = append(value, c)
			escaped = false
		case c == '\\':
			escaped = true
		case c == '|':
			values = append(values, string(value))
			value = value[:0]
		default:
			return nil
		}
	}
	values = append(values, string(value))
	slices.Sort(values)
	if escaped || values[0] == "" || strings.ContainsRune(pattern, utf8.RuneError) {
		return nil
	}
	return slices.Compact(values)
}

// matcher is one condition of a selector.
type matcher struct {
	*labels.Matcher
	negative bool
	// values are all that its value or pattern stands for, sorted. It is nil if they are not known.
	values []string
}

func (lists valueLists) matcher(m *labels.Matcher) matcher {
	out := matcher{Matcher: m, negative: m.Type == labels.MatchNotEqual || m.Type == labels.MatchNotRegexp}
	switch {
	case m.Type == labels.MatchEqual || m.Type == labels.MatchNotEqual:
		out.values = []string{m.Value}
	case lists[m.Value] != nil:
		out.values = lists[m.Value]
	default:
		out.values = listedValues(m.Value)
	}
	return out
}

// Matches reports whether a label's value meets the condition.
func (m matcher) Matches(value string) bool {
	named := m.names(value) || isBound(m.Name) && m.names(respelled(value))
	return named != m.negative
}

func (m matcher) names(value string) bool {
	if m.values == nil {
		return m.Matcher.Matches(value) != m.negative
	}
	_, found := slices.BinarySearch(m.values, value)
	return found
}

// isBound reports whether a label has a number that exporters write as 1, and Prometheus 3 stores as 1.0.
func isBound(name string) bool { return name == "le" || name == "quantile" }

// respelled returns a number as Prometheus 3 stores it or, if it already is, without its ".0".
func respelled(value string) string {
	number, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return value
	}
	stored := labels.FormatOpenMetricsFloat(number)
	if stored != value {
		return stored
	}
	return strings.TrimSuffix(value, ".0")
}
