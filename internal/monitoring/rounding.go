package monitoring

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// unit is one in which a message can show a value.
type unit struct {
	// from is the smallest value for which it is used, and size its size. Both are in the metric's own unit.
	from, size float64
	suffix     string
}

func multiples(step float64, suffixes ...string) (list []unit) {
	size := 1.0
	for _, suffix := range suffixes {
		list = append(list, unit{size, size, suffix})
		size *= step
	}
	return list
}

// unitsByName are those of the metrics whose names end in a key, in ascending order.
var unitsByName = map[string][]unit{
	"_percent":          multiples(1, "%"),
	"_bytes":            multiples(1024, " B", " KiB", " MiB", " GiB", " TiB"),
	"_bytes_per_second": multiples(1024, " B/s", " KiB/s", " MiB/s", " GiB/s"),
	"_bps":              multiples(1000, " bit/s", " kbit/s", " Mbit/s", " Gbit/s"),
	"_ms":               multiples(1000, " ms", " s"),
	"_seconds":          {{0, 1, " s"}, {120, 60, " min"}, {2 * 3600, 3600, " h"}, {2 * 86400, 86400, " days"}},
	"_minutes":          multiples(1, " min"),
	"_days":             multiples(1, " days"),
	"celsius":           multiples(1, " °C"),
	"rpm":               multiples(1, " rpm"),
	"volts":             multiples(1, " V"),
	"amperes":           multiples(1, " A"),
	"watts":             multiples(1, " W"),
	"hertz":             multiples(1, " Hz"),
	"dbm":               multiples(1, " dBm"),
}

// unitOf returns the unit that suits a value of a metric that Futago defines.
func unitOf(metric string, n float64) unit {
	for ending, units := range unitsByName {
		if !strings.HasSuffix(metric, ending) {
			continue
		}
		chosen := units[0]
		for _, u := range units {
			if math.Abs(n) >= u.from {
				chosen = u
			}
		}
		return chosen
	}
	return unit{size: 1}
}

// roughly keeps one decimal below 10, and none from there.
func roughly(n float64) float64 {
	if math.Abs(n) < 10 {
		return math.Round(n*10)/10 + 0 // the sum has no negative zero
	}
	return math.Round(n)
}

// rounded shows a value as a person would say it.
func rounded(metric string, n float64) string {
	u := unitOf(metric, n)
	return number(roughly(n/u.size)) + u.suffix
}

// shownLimit shows the limit as it was set.
func (b breach) shownLimit() string {
	if strings.HasSuffix(b.Metric, "_bytes") && b.limit != 0 {
		for _, u := range slices.Backward(decimalSizes) {
			if math.Mod(b.limit, u.size) == 0 && b.limit < 10_000*u.size {
				return number(b.limit/u.size) + u.suffix
			}
		}
	}
	return WithUnit(b.Metric, b.limit)
}

// decimalSizes are the decimal units in which a limit may have been set, in ascending order.
var decimalSizes = []unit{{size: 1e6, suffix: " MB"}, {size: 1e9, suffix: " GB"}, {size: 1e12, suffix: " TB"}}

// WithUnit shows a value of a metric that Futago defines, with the digits that a limit needs.
func WithUnit(metric string, n float64) string {
	u := unitOf(metric, n)
	return number(n/u.size) + u.suffix
}

// shownValue rounds the value, but never to the limit or across it.
func (b breach) shownValue() string {
	if b.Value.Value == b.limit {
		return b.shownLimit()
	}
	u := unitOf(b.Metric, b.Value.Value)
	exact, limit := b.Value.Value/u.size, b.limit/u.size
	n := roughly(exact)
	switch {
	case b.below && n >= limit:
		n = math.Floor(exact*10) / 10
	case !b.below && n <= limit:
		n = math.Ceil(exact*10) / 10
	}
	return number(n) + u.suffix
}

// daysLeft rounds down, because a certificate does not last a day longer.
func daysLeft(days float64) string {
	if days < 2 {
		return strconv.FormatFloat(math.Floor(days*10)/10, 'f', 1, 64)
	}
	return number(math.Floor(days))
}
