package monitoring_test

import (
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestUnreachableLimitsAreAFault(t *testing.T) {
	for monitor, isFaulty := range map[string]bool{
		"disk: {}, thresholds: {used_percent: {warning: 120, critical: 150}}":                   true,
		"disk: {}, thresholds: {used_percent: {critical: 100}, inodes_percent: {critical: 90}}": true,
		"cpu: {}, thresholds: {used_percent: {below: true, warning: 0}}":                        true,
		"disk: {}, thresholds: {used_percent: {critical: 100, inclusive: true}}":                false,
		"disk: {}, thresholds: {used_percent: {warning: 90, critical: 120}}":                    false,
		"cpu: {}, thresholds: {used_percent: {critical: 120, low: {warning: 5}}}":               false,
		"cpu: {}, thresholds: {load_per_cpu: {critical: 120}}":                                  false,
		"containers: {}, thresholds: {cpu_percent: {critical: 200}}":                            false,
	} {
		m, err := yamljson.ReadOne[monitoring.Monitor]([]byte("{name: m, on: n, " + monitor + "}"))
		if err != nil {
			t.Fatal(err)
		}
		list := m.Faults()
		if (len(list) == 1 && fact.Is(list[0], inputfact.UnreachableLimits)) != isFaulty {
			t.Errorf("%s: got %v", monitor, list)
		}
	}
}
