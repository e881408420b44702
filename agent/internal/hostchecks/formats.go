package hostchecks

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// parseValues reads lines of name,value.
func parseValues(text string) (r monitoring.Result, _ error) {
	for n, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		comma := strings.LastIndexByte(line, ',')
		v, numeric := monitoring.ParseNumber(line[comma+1:])
		if comma < 1 || !numeric {
			return nil, fmt.Errorf("line %d of the output is not name,number: %.100q", n+1, line)
		}
		r = append(r, monitoring.Item{Key: strings.TrimSpace(line[:comma])}.With("value", v))
	}
	return r, nil
}

const maxUnit = 16 // bytes

// perfDatum matches 'label'=value[unit];warning;critical;min;max.
var perfDatum = regexp.MustCompile(`(?:'((?:[^']|'')+)'|([^\s'=][^=\n]*))=([-+]?[0-9.,]+(?:[eE][-+]?[0-9]+)?)?([^\s;]*)\S*`)

// numberTail matches what follows the first digits of 1m30s, 0xFF, 1:30 or 1'000, which is no unit.
var numberTail = regexp.MustCompile(`^(?:[dhm][0-9.]+[hms]|[xX][0-9a-fA-F]+$|[:'_][0-9])`)

// parseNagios reads a plugin's output. Performance data follows a | in the first line, and
// the first | of the later lines.
func parseNagios(out output) monitoring.Item {
	first, rest, _ := strings.Cut(out.stdout, "\n")
	summary, data, _ := strings.Cut(first, "|")
	details, more, _ := strings.Cut(rest, "|")
	item := monitoring.Item{Message: cmp.Or(strings.TrimSpace(strings.TrimSpace(summary)+"\n"+details), out.stderr, fmt.Sprint("exit code ", out.code))}
	item.Outcome = []monitoring.Outcome{"", monitoring.Degraded, monitoring.Failed, monitoring.NoData}[min(out.code, 3)]
	unread := map[string]bool{}
	for _, m := range perfDatum.FindAllStringSubmatch(data+"\n"+more, -1) {
		label := strings.ReplaceAll(m[1], "''", "'") + m[2]
		if v, ok := monitoring.ParseNumber(strings.Replace(m[3], ",", ".", 1)); !ok || numberTail.MatchString(m[4]) {
			unread[label] = true
		} else {
			item = item.With(label, v)
			if m[4] != "c" { // a counter
				item.Values[len(item.Values)-1].Unit = monitoring.Clip(m[4], maxUnit)
			}
		}
	}
	cut := out.truncated && (more != "" || rest == "") // within the performance data
	for _, v := range item.Values {
		if cut || unread[v.Metric] {
			item.Incomplete = append(item.Incomplete, v.Metric)
		}
	}
	return item
}
