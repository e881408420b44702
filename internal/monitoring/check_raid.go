package monitoring

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

var _ = declare(Type{
	Name:       "raid",
	OnAgent:    true,
	PartOfHost: true,
	Stateful:   true,
	Metrics:    []string{"missing"},
	optional:   everyMetric,
	chooseAdvice: func(_ *Monitor, p Problem) string {
		if fact.Find(p.Fact, alertfact.ArrayRebuilding) != nil {
			return "raid-rebuilding"
		}
		return "raid"
	},
})
