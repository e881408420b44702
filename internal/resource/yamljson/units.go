package yamljson

import (
	"math"
	"reflect"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/text/textfile"
)

// unit is a suffix of a number, with its size in the smallest unit of its kind.
type unit struct {
	name string
	size float64
}

// unitsOf returns the units that a metric's name allows, and the size of the metric's own unit.
func unitsOf(metric string) (units []unit, own float64) {
	ends := func(suffix string) bool { return strings.HasSuffix("_"+metric, "_"+suffix) }
	sizes := []unit{{"B", 1}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40}}
	times := []unit{{"ms", 1}, {"s", 1e3}, {"m", 60e3}, {"h", 3600e3}, {"d", 86400e3}}
	switch {
	case ends("percent"):
		return []unit{{"%", 1}}, 1
	case ends("bytes"):
		return sizes, 1
	case ends("bytes_per_second"):
		for i := range sizes {
			sizes[i].name += "/s"
		}
		return sizes, 1
	case ends("bps"):
		return []unit{{"bps", 1}, {"kbps", 1e3}, {"Mbps", 1e6}, {"Gbps", 1e9}}, 1
	case ends("ms"):
		return times, 1
	case ends("seconds"):
		return times, 1e3
	case ends("days"):
		return times, 86400e3
	}
	return nil, 1
}

// readFloat reads a number, which may have a unit if the name of its metric states one.
// Any other unit is refused: 80% could be 80 or 0.8.
func readFloat(n *yaml.Node, v reflect.Value, metric string) error {
	text := strings.ReplaceAll(textfile.Fold(n.Value), "_", "")
	units, own := unitsOf(metric)
	var names []string
	for _, u := range append([]unit{{"", own}}, units...) {
		number, found := strings.CutSuffix(text, strings.ToLower(u.name))
		f, err := strconv.ParseFloat(strings.TrimSpace(number), v.Type().Bits())
		if u.size != own {
			f = f * u.size / own
		}
		months := u.name == "m" && strings.HasSuffix(n.Value, "M")
		if found && err == nil && !math.IsNaN(f) && !math.IsInf(f, 0) && !months {
			v.SetFloat(f)
			return nil
		}
		names = append(names, u.name)
	}
	refusal := wrong(n, "%q is not a valid number", n.Value)
	if units != nil {
		return refusal.WithAction("write %s without a unit, or in %s", metric, strings.Join(names[1:], ", "))
	} else if metric != "" {
		return refusal.WithAction("write it without a unit, because the name %.64q states none", metric)
	}
	return refusal
}
