package monitoring

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	httpMetrics = "latency_ms status certificate_days"
	maxNumbers  = 50 // of one HTTP check
	lengthStep  = ".length()"
)

// Numbers are the paths of numbers in a JSON document, by metric name.
type Numbers map[string]string

// pathStep is .name, [index], ["name"] or ['name'].
var pathStep = lazy.MustCompile(`^(?:\.([^.\[\]*()]+)|\[(-?[0-9]{1,9})\]|\["([^"]*)"\]|\['([^']*)'\])`)

// parsePath returns the member names and indexes of a path, and whether it ends in length().
func parsePath(path string) (steps []string, length bool, _ error) {
	rest, rooted := strings.CutPrefix(path, "$")
	rooted = rooted && (rest == "" || rest[0] == '.' || rest[0] == '[')
	if !rooted {
		rest = path
		if !strings.HasPrefix(path, ".") && !strings.HasPrefix(path, "[") {
			rest = "." + path
		}
	}
	for rest, length = strings.CutSuffix(rest, lengthStep); rest != ""; {
		m := pathStep().FindStringSubmatch(rest)
		if m == nil || len(path) > maxName {
			return nil, false, fmt.Errorf(`%.60q is not a path such as queue.size, items[0].age, ["a.b"] or items.length()`, path)
		}
		steps, rest = append(steps, strings.Join(m[1:], "")), rest[len(m[0]):]
	}
	return steps, length, nil
}

// numberNames returns the metrics that the check reads from JSON.
func (h *HTTP) numberNames() (names []string) {
	for _, s := range h.Requests() {
		names = slices.AppendSeq(names, maps.Keys(s.JSON))
	}
	slices.Sort(names)
	return names
}

func (h *HTTP) validateNumbers() error {
	names := append(h.numberNames(), strings.Fields(httpMetrics)...)
	for i, name := range names {
		switch {
		case !exposition.PlainName(name) || strings.Contains(name, ":") || len(name) > 64:
			return invalidf("json: %.64q is not a valid metric name; use up to 64 letters, digits and _", name)
		case len(names) > maxNumbers+len(strings.Fields(httpMetrics)):
			return invalidf("json: has more than %d entries", maxNumbers)
		case slices.Contains(names[:i], name):
			return invalidf("json: the check already has a metric %q", name)
		}
	}
	for _, s := range h.Requests() {
		for name, path := range s.JSON {
			if _, _, err := parsePath(path); err != nil {
				return invalidf("json.%s: %v", name, err)
			}
		}
	}
	return nil
}

// Read returns the numbers that it finds in a document, and an error about the others.
func (n Numbers) Read(document string) (values []Value, _ error) {
	root := json.RawMessage(strings.TrimSpace(strings.TrimPrefix(document, "\uFEFF")))
	if !json.Valid(root) {
		return nil, errors.New("the body is not valid JSON")
	}
	var problems []string
	for _, name := range slices.Sorted(maps.Keys(n)) {
		if v, err := numberAt(root, n[name]); err != nil {
			problems = append(problems, fmt.Sprintf("%s: %s %v", name, n[name], err))
		} else {
			values = append(values, Value{Metric: name, Value: v})
		}
	}
	if len(problems) > 0 {
		return values, errors.New(strings.Join(problems, "; "))
	}
	return values, nil
}

func numberAt(at json.RawMessage, path string) (float64, error) {
	steps, length, err := parsePath(path)
	if err != nil {
		return 0, err
	}
	for _, step := range steps {
		members, elements := children(at)
		at = members[step]
		if i, err := strconv.Atoi(step); err == nil && i >= -len(elements) && i < len(elements) {
			at = elements[(i+len(elements))%len(elements)]
		}
		if at == nil {
			return 0, errors.New("is not in the body")
		}
	}
	text := string(at)
	switch {
	case length && at[0] != '{' && at[0] != '[':
		return 0, errors.New("is not of an array or object")
	case length:
		members, elements := children(at)
		return float64(len(members) + len(elements)), nil
	case text == "true":
		return 1, nil
	case text == "false":
		return 0, nil
	case at[0] == '"':
		_ = json.Unmarshal(at, &text) // the document is valid
	}
	if v, ok := ParseNumber(text); ok {
		return v, nil
	}
	return 0, errors.New("is not a number")
}

// children decodes one level of a valid object or array.
func children(v json.RawMessage) (members map[string]json.RawMessage, elements []json.RawMessage) {
	switch v[0] {
	case '{':
		_ = json.Unmarshal(v, &members)
	case '[':
		_ = json.Unmarshal(v, &elements)
	}
	return members, elements
}
