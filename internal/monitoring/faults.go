package monitoring

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Faults says why a valid monitor cannot report what it is meant to.
func (m *Monitor) Faults() (list []*futago.Fact) {
	if operator := m.Command.shellOperator(); operator != "" {
		list = append(list, inputfact.ShellOperator.New(operator))
	}
	for _, metric := range m.invertedMetrics() {
		list = append(list, inputfact.UpperLimits.New(metric))
	}
	return list
}

func (m *Monitor) faultTexts() (list []string) {
	for _, f := range m.Faults() {
		list = append(list, fact.Text(f))
	}
	return list
}

// OnlyRecords reports whether the monitor collects a command's values without judging them.
func (m *Monitor) OnlyRecords() bool {
	for _, all := range m.allThresholds() {
		if len(all) > 0 {
			return false
		}
	}
	return m.Command != nil && (m.Command.printsNumber() || m.Command.Format == "values")
}
