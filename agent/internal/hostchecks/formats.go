package hostchecks

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/lazy"
)

// parseValues reads lines of name,value. Among readable lines, one that is not is an item without
// data, so that it hides no other item's problem.
func parseValues(text string) (r monitoring.Result, _ error) {
	var firstFault error
	readable := false
	for n, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		comma := strings.LastIndexByte(line, ',')
		item := monitoring.Item{Key: strings.TrimSpace(line[:max(comma, 0)])}
		v, numeric := monitoring.ParseNumber(line[comma+1:])
		if comma > 0 && numeric {
			r, readable = append(r, item.With("value", v)), true
			continue
		}
		fault := fmt.Sprintf("line %d of the output is not name,number", n+1)
		if firstFault == nil {
			firstFault = fmt.Errorf("%s: %.100q", fault, line)
		}
		item.Key = cmp.Or(item.Key, fmt.Sprint("line ", n+1))
		item.Outcome, item.Message, item.Author = monitoring.NoData, fault, monitoring.ByFutago
		r = append(r, item)
	}
	if !readable {
		return nil, firstFault
	}
	return r, nil
}

// parseBareNumber reads the output of a Zabbix UserParameter: one decimal number, perhaps in quotes.
// An error message spoils it, because a pipeline whose first command fails still prints 0.
func parseBareNumber(out output) (monitoring.Result, error) {
	if out.stderr != "" {
		return nil, fmt.Errorf("stderr: %s", out.stderr)
	}
	text := strings.TrimSpace(out.stdout)
	v, numeric := monitoring.ParseNumber(strings.Trim(text, `"`))
	if !numeric || strings.ContainsAny(text, "_xX") {
		return nil, fmt.Errorf("the output is not one number: %.100q", text)
	}
	return monitoring.Result{monitoring.Item{}.With("value", v)}, nil
}

const maxUnit = 16 // bytes

// perfDatum matches 'label'=value[unit];warning;critical;min;max.
var perfDatum = lazy.MustCompile(`(?:'((?:[^']|'')+)'|([^\s'=][^=\n]*))=([-+]?[0-9.,]+(?:[eE][-+]?[0-9]+)?)?([^\s;]*)(\S*)`)

// numberTail matches what follows the first digits of 1m30s, 0xFF, 1:30 or 1'000, which is no unit.
var numberTail = lazy.MustCompile(`^(?:[dhm][0-9.]+[hms]|[xX][0-9a-fA-F]+$|[:'’_\p{Zs}][0-9])`)

var (
	// strayText matches what follows a value and belongs to no label, and any thresholds after that.
	strayText = lazy.MustCompile(`^([ \t][^=\n]*?)??(?:(;[^\s=]*)(?:\s|$)|\s'(?:[^']|'')+'=|\n|$)`)
	// detachedUnit matches stray text that leaves a number whole: a standard unit, or punctuation.
	detachedUnit = lazy.MustCompile(`^\s*(?i:[mun]?s|(?:[kmgt]i?)?b|c)?[^\pL\pN]*$`)
	// splitNumber matches 1 000 and 1m 30s, whose second part could also begin an unquoted label.
	splitNumber = lazy.MustCompile(`^[-+]?(?:[0-9]{1,3}[ \t]+[0-9]{3}(?:[.,][0-9]+)?[\pL%]*|[0-9]+[dhm][ \t]+[0-9.]+[hms])\s`)
)

type datum struct {
	label, number, unit string
	// partial says that the text after the number may be part of it.
	partial bool
}

// perfData splits performance data. If that was cut off, its last words may be part of a label.
func perfData(text string, cut bool) (list []datum) {
	for at := perfDatum().FindStringSubmatchIndex(text); at != nil; at = perfDatum().FindStringSubmatchIndex(text) {
		group := func(n int) string { return text[max(0, at[2*n]):max(0, at[2*n+1])] }
		d := datum{strings.ReplaceAll(group(1), "''", "'") + group(2), group(3), group(4), numberTail.MatchString(group(4))}
		rest := text[at[1]:]
		if d.number != "" && group(5) == "" { // no semicolon ends the value
			d.partial = d.partial || splitNumber.MatchString(text[at[6]:])
			if stray := strayText().FindStringSubmatch(rest); stray != nil && (!cut || stray[0] != rest) {
				d.partial = d.partial || strings.ContainsAny(stray[1], "0123456789") || d.unit == "" && !detachedUnit.MatchString(stray[1])
				rest = rest[len(stray[1])+len(stray[2]):]
			}
		}
		list, text = append(list, d), rest
	}
	return list
}

// parseNagios reads a plugin's output. Performance data follows a | in the first line, and
// the first | of the later lines.
func parseNagios(out output) monitoring.Item {
	first, rest, _ := strings.Cut(out.stdout, "\n")
	summary, data, _ := strings.Cut(first, "|")
	details, more, _ := strings.Cut(rest, "|")
	item := monitoring.Item{Message: cmp.Or(strings.TrimSpace(strings.TrimSpace(summary)+"\n"+details), out.stderr)}
	item.Outcome = []monitoring.Outcome{"", monitoring.Degraded, monitoring.Failed, monitoring.NoData}[min(out.code, 3)]
	switch code := fmt.Sprint("exit code ", out.code); {
	case item.Message == "":
		item.Message, item.Author = code, monitoring.ByFutago
	case out.code > 3 && item.Message != code: // not a plugin's verdict, whatever it printed
		item.Message, item.Author = code+": "+item.Message, monitoring.ByFutago
	}
	unread := map[string]bool{}
	cut := out.truncated && (more != "" || rest == "") // within the performance data
	for _, d := range perfData(data+"\n"+more, cut) {
		if v, ok := monitoring.ParseNumber(strings.Replace(d.number, ",", ".", 1)); !ok || d.partial {
			unread[d.label] = true
		} else {
			item = item.With(d.label, v)
			if d.unit != "c" { // a counter
				item.Values[len(item.Values)-1].Unit = monitoring.Clip(d.unit, maxUnit)
			}
		}
	}
	for _, v := range item.Values {
		if cut || unread[v.Metric] {
			item.Incomplete = append(item.Incomplete, v.Metric)
		}
	}
	return item
}
