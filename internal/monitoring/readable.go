package monitoring

import "strings"

// Readable is [Verdict.Measurements] with large sizes and rates scaled to a unit.
func (v *Verdict) Readable() string {
	parts := make([]string, len(v.Values))
	for i, value := range v.Values {
		parts[i] = value.String()
		scales := strings.HasSuffix(value.Metric, "_bytes") || strings.HasSuffix(value.Metric, "_bps")
		if scales && value.Unit == "" && value.Value >= 1024 {
			parts[i] = value.Metric + "=" + strings.ReplaceAll(value.quantity(value.Value), " ", "")
		}
	}
	return strings.Join(parts, " ")
}
