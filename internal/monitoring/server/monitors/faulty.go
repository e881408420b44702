package monitors

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// faultyAlert is that of a monitor which an earlier release has stored although it cannot report its problem. Its key is the monitor.
const faultyAlert = "monitor-faulty"

// faultOf returns the first fault of an enabled monitor that judges anything, or nil.
func faultOf(d *definition) *futago.Fact {
	if list := d.Faults(); len(list) > 0 && !d.Disabled && !d.OnlyRecords() {
		return list[0]
	}
	return nil
}

// findFaults waits for the upgrade of checks, whose summary then has these alerts.
func (c *config) findFaults() map[string]*futago.Fact {
	faults := map[string]*futago.Fact{}
	for _, d := range c.definitions {
		if c.upgrades.done && d.fault != nil {
			faults[d.Name] = d.fault
		}
	}
	return faults
}

// alertedFaults returns the monitors for which an earlier leader has raised the alert.
func alertedFaults(ctx context.Context, r record.Reader) (map[string]*futago.Fact, error) {
	faults := map[string]*futago.Fact{}
	return faults, alert.EachOpen(ctx, r, alert.FromSystem, []string{faultyAlert}, func(a *alert.Alert) { faults[a.Key] = a.Fact })
}

// faultSignals raises and ends the alerts of the monitors whose faults differ from those of old.
func (c *config) faultSignals(old *config) (signals []alert.Signal) {
	for _, name := range slices.Sorted(maps.Keys(c.faults)) {
		if fact.Text(c.faults[name]) != fact.Text(old.faults[name]) {
			s := alert.System(faultyAlert, name, alert.Warning, c.faults[name])
			s.Finding = true // no write can store such a monitor now
			signals = append(signals, s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(old.faults)) {
		if c.faults[name] == nil {
			signals = append(signals, alert.System(faultyAlert, name, alert.OK, alertfact.MonitorCorrected.New()))
		}
	}
	return signals
}
