package console

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// quantity formats a value with the unit that its metric's name ends in. ui.quantity in console.js does the same.
func quantity(metric string, v float64) string {
	if math.IsNaN(v) {
		return "–"
	}
	if amount, rate := strings.CutSuffix(metric, "_per_second"); rate {
		return quantity(amount, v) + "/s"
	}
	scaled := func(step float64, units ...string) string {
		for ; math.Abs(v) >= step && len(units) > 1; units = units[1:] {
			v /= step
		}
		return rounded(v) + " " + units[0]
	}
	switch metric[strings.LastIndexByte(metric, '_')+1:] {
	case "percent":
		return rounded(v) + "%"
	case "bytes":
		return scaled(1024, "B", "KiB", "MiB", "GiB", "TiB", "PiB")
	case "bps":
		return scaled(1000, "bit/s", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s")
	case "ms":
		return scaled(1000, "ms", "s")
	case "seconds":
		if math.Abs(v) >= 86400 {
			return rounded(v/86400) + " d"
		}
		return scaled(60, "s", "min", "h")
	case "days":
		return rounded(v) + " d"
	case "celsius":
		return rounded(v) + " °C"
	}
	if math.Abs(v) >= 1e6 {
		return scaled(1000, "", "k", "M", "G", "T", "P", "E")
	}
	return rounded(v)
}

// limitText formats a threshold. A size that is round only in decimal units keeps them.
func limitText(metric string, v float64) string {
	for i, unit := range []string{"KB", "MB", "GB", "TB"} {
		size := math.Pow(1000, float64(i+1))
		if strings.HasSuffix(metric, "_bytes") && v >= size && v < 1000*size && math.Mod(v, size/10) == 0 {
			return strconv.FormatFloat(v/size, 'f', -1, 64) + " " + unit
		}
	}
	return quantity(metric, v)
}

// rounded keeps three significant digits, or all those before the decimal point.
func rounded(v float64) string {
	if a := math.Abs(v); a >= 100 && a < 1e15 {
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	if a := math.Abs(v); a >= 1 && a < 10 { // as in the message of an alert
		v = math.Round(v*100) / 100
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

// reading formats a value with the unit that a plugin gave it, or else with its metric's.
func reading(v monitoring.Value) string {
	if v.Unit != "" {
		return rounded(v.Value) + " " + plain(v.Unit)
	}
	return quantity(v.Metric, v.Value)
}

// metricLabel is the caption of a common metric, or else its name.
func metricLabel(metric string) string {
	if label, ok := metricLabels[metric]; ok {
		return label
	}
	return cmp.Or(plain(metric), "Value")
}

var metricLabels = map[string]string{
	"used_percent": "Used", "free_bytes": "Free", "available_bytes": "Available memory", "inodes_percent": "Inodes", "swap_percent": "Swap",
	"iowait_percent": "I/O wait", "steal_percent": "Steal", "load_per_cpu": "Load per CPU", "latency_ms": "Latency", "loss_percent": "Packet loss",
	"in_bps": "Inbound", "out_bps": "Outbound", "errors_per_second": "Errors", "certificate_days": "Certificate validity", "status": "Status",
	"uptime_seconds": "Uptime", "celsius": "Temperature", "offset_ms": "Clock offset", "up": "Up", "value": "Value",
	"busy_percent": "Busy", "reads_per_second": "Reads", "writes_per_second": "Writes", "read_bytes_per_second": "Data read",
	"write_bytes_per_second": "Data written", "failed": "Failed units", "missing": "Missing members",
}
