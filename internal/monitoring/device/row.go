package device

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
)

// column is the texts of an OID by row index. A single variable has the index "".
type column map[string]string

// row is one index of a source's columns.
type row struct {
	columns map[string]column
	index   string
	search  *compiled.Search
	labels  map[string]mib.Labels // by column
}

// get reads a column at the row's index, or else at the longest beginning of it that the column
// has. So a sensor finds the name of its module, and every row finds a single variable.
func (r row) get(name string) value {
	for index := r.index; ; index = index[:max(0, strings.LastIndexByte(index, '.'))] {
		if text, found := r.columns[name][index]; found || index == "" {
			v := textValue(text)
			v.label = r.labels[name][v.text]
			return v
		}
	}
}

// name fills in the source's key. The index stands in for a name that the device left empty.
func (s *source) name(r row) string {
	named := false
	key := placeholder().ReplaceAllStringFunc(s.key, func(p string) string {
		text := s.fillers[p](r).text
		named = named || text != ""
		return text
	})
	if !named && placeholder.MatchString(s.key) {
		key += " " + r.index
	}
	return tidyKey(key)
}

// tidyKey drops a profile's prefix if the device's own name begins with it, as in "Fan Fan A".
func tidyKey(key string) string {
	words := strings.Fields(key)
	if len(words) > 1 && (words[0] == "Fan" || words[0] == "Power") && strings.EqualFold(words[0], words[1]) {
		words = words[1:]
	}
	return strings.Join(words, " ")
}

// item returns false for a row without a usable value or state.
func (s *source) item(table string, r row) (item monitoring.Item, ok bool) {
	item.Values = measured(table, s.values, r)
	var state value
	if s.state != nil {
		state = s.state(r)
	}
	if state.missing() && len(item.Values) == 0 {
		return item, false
	}
	item.Key = s.name(r)
	if s.isEnumeration {
		item.Key = strings.TrimSuffix(item.Key, " 0") // a single variable
	}
	if !state.missing() {
		s.judge(&item, state, r)
	}
	if item.Outcome == monitoring.Down {
		item.Values = nil // an empty slot reads 0
	}
	item = s.limited(item, r)
	if s.state != nil && state.missing() && len(s.limits) == 0 {
		item.Unread = true
	}
	return item, true
}

// measured returns the usable values of a row.
func measured(table string, list []computed, r row) (values []monitoring.Value) {
	for _, v := range list {
		if n := v.expression(r); n.numeric && plausible(table, v.metric, n.number) {
			values = append(values, monitoring.Value{Metric: v.metric, Value: math.Round(n.number*1e6) / 1e6}) // scales leave binary fractions
		}
	}
	return values
}

// judge gives an item the outcome of its state.
func (s *source) judge(item *monitoring.Item, state value, r row) {
	key := strings.ToLower(state.text)
	l, known := s.labels[key]
	if !known && state.label != "" {
		key = strings.ToLower(state.label)
		l, known = s.labels[key]
	}
	switch {
	case known:
	case s.isEnumeration:
		l = label{text: fmt.Sprintf("the state %.64q is not in the MIB", state.text), isNeutral: true}
	default:
		l = label{text: fmt.Sprintf("the state %.64q is not in profile %s", state.text, s.profile), outcome: monitoring.NoData}
	}
	item.Outcome, item.Message, item.Inapplicable = l.outcome, l.text, l.isNeutral
	if l.text == "warning" || l.text == "critical" { // alone, it would only repeat the alert's priority
		item.Message = "the device reports the state " + l.text
	}
	isFault := l.outcome == monitoring.Failed || l.outcome == monitoring.Degraded
	if isFault { // a notification has only the message
		item.Message += readingOf(slices.Concat(measured(Sensors, s.detail, r), item.Values))
	}
	switch {
	case s.batteryTest != "" && key == s.batteryTest:
		item.Condition = alert.BatteryTest
	case s.onBattery != "" && (key == s.onBattery || l.outcome == ""):
		item.Condition = alert.OnBattery
	}
}

// readingOf returns the clause that gives a sensor's values, or "". It names those whose unit says too little.
func readingOf(values []monitoring.Value) string {
	names := map[string]string{"charge_percent": "the charge is ", "runtime_minutes": "the remaining time is ", "load_percent": "the load is ", "level_percent": "the level is "}
	var named []string
	for _, v := range values {
		if name := names[v.Metric]; name != "" {
			named = append(named, "; "+name+monitoring.WithUnit(v.Metric, v.Value))
		}
	}
	if len(named) > 0 || len(values) == 0 {
		return strings.Join(named, "")
	}
	return "; the reading is " + monitoring.WithUnit(values[0].Metric, values[0].Value)
}

// plausible leaves out what devices report in place of a reading, such as 65535 degrees.
func plausible(table, metric string, n float64) bool {
	switch {
	case table != Sensors:
		return n >= 0 && n <= 100
	case metric == "celsius":
		return n > -100 && n < 250
	}
	return true
}

// limited applies the device's limits, unless its state already says as much.
func (s *source) limited(item monitoring.Item, r row) monitoring.Item {
	item.Unread = len(item.Values) == 0 && len(s.limits) > 0
	if len(item.Values) == 0 || item.Outcome == monitoring.Failed {
		return item
	}
	v := item.Values[0]
	for _, l := range s.limits {
		at, side := l.expression(r).float(), "above"
		if l.below {
			side = "below"
		}
		if at != 0 && (l.below && v.Value < at || !l.below && v.Value > at) {
			item.Outcome = l.outcome
			item.Message = fmt.Sprintf("the reading is %s, %s the device's limit of %s", monitoring.WithUnit(v.Metric, v.Value), side, monitoring.WithUnit(v.Metric, at))
			break
		}
	}
	return item
}
